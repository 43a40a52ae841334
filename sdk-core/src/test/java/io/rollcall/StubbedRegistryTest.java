package io.rollcall;

import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.junit5.WireMockExtension;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses the contract kit's mappings as users do, through WireMock's own extension. */
class StubbedRegistryTest {

    @RegisterExtension
    static WireMockExtension registry = WireMockExtension.newInstance()
            .options(options().dynamicPort().usingFilesUnderClasspath("io/rollcall/contract/wiremock"))
            .build();

    @Test
    void findsTheInstancesAndRegisters() {
        try (Rollcall rollcall =
                LongTimeouts.builder(URI.create(registry.baseUrl())).build()) {
            assertThat(rollcall.services()).containsExactly("user-service");
            assertThat(rollcall.service("user-service").instances())
                    .extracting(ServiceInstance::id)
                    .containsExactlyInAnyOrder("user-1", "user-2");
            assertThat(rollcall.service("orders").instances()).isEmpty();
            rollcall.register(ServiceInstance.named("orders")
                            .host("10.0.0.5")
                            .port(8080)
                            .build())
                    .awaitUp(AWAIT_TIMEOUT);
        }
    }
}
