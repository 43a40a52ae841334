package com.example.orders;

import static org.assertj.core.api.Assertions.*;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.contract.stubrunner.StubFinder;
import org.springframework.cloud.contract.stubrunner.spring.AutoConfigureStubRunner;

/** Spring Cloud Contract 4.3.4 fails if the project has its own dependency on WireMock 3. */
@SpringBootTest
@AutoConfigureMockRegistry
@AutoConfigureStubRunner(ids = "com.example:user-service")
class StubRunnerTest {
    @Autowired StubFinder stubs;
    @Autowired MockRegistry registry;
    @Autowired Orders orders;

    @Test
    void readsBuyerFromPublishedStub() {
        registry.add("user-service", stubs.findStubUrl("user-service").toString());

        assertThat(orders.buyer("42")).isEqualTo("Ada");
    }
}
