package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.rollcall.metrics.RollcallObservations;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Rollcall's beans depend on Actuator's beans, whose configuration classes have different names in Spring Boot 3. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.application.name=order-service", "rollcall.registration.health-indicators=diskSpace"})
@AutoConfigureMockRegistry
class ActuatorTest {
    @Test
    void hasMetersObservationsAndChecksByHealthIndicators(
            @Autowired MeterRegistry meters,
            @Autowired RollcallObservations observations,
            @Autowired RollcallRegistration registration) {
        assertThat(registration.current()).isPresent();
        assertThat(meters.find("rollcall.registration.healthy").gauges()).hasSize(1);
    }
}
