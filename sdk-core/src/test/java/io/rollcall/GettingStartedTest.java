package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import okhttp3.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the first guesses and mistakes of a new user. */
class GettingStartedTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8848, 127.0.0.1:8848",
        "localhost:8848, localhost:8848",
        "discovery.test:8761/eureka, discovery.test:8761/eureka",
        "admin:example-password@localhost:8848, …@localhost:8848"
    })
    void showsExampleUrlIfSchemeIsMissing(String address, String redactedAddress) {
        assertThatThrownBy(() -> Rollcall.connect(address))
                .hasMessage("registry: \"%s\" (expected: a URL, such as http://localhost:8848)", redactedAddress);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:C:\\shop\\a.yaml", "file:/my shop/a.yaml", "C:\\shop\\a.yaml", "C:/shop/a.yaml"})
    void showsExampleFileUrlIfPathIsNotAUrl(String path) {
        assertThatThrownBy(() -> Rollcall.connect(path))
                .hasMessageContainingAll(path, "such as file:/C:/My%20Files/services.yaml");
    }

    @Test
    void callerSeesEnvZoneAndWeightOfTestInstance() {
        try (MockRegistry registry = MockRegistry.start();
                Rollcall rollcall = connect(registry)) {
            registry.add(
                    "users",
                    "http://127.0.0.1:8081",
                    instance -> instance.env("prod").zone("eu-1a").weight(7));

            assertThat(rollcall.service("users").instances())
                    .singleElement()
                    .extracting(ServiceInstance::env, ServiceInstance::zone, ServiceInstance::weight)
                    .containsExactly("prod", "eu-1a", 7);
        }
    }

    @Test
    void failureEndsWithNextStepIfRegistryIsDown() {
        try (MockRegistry registry = MockRegistry.start();
                Rollcall rollcall = connect(registry)) {
            registry.stop();
            Request request = new Request.Builder().url("http://users/").build();

            assertThatThrownBy(() -> rollcall.httpClient().newCall(request).execute())
                    .hasMessageMatching(".* Next: [^.]+\\.");
            assertThatThrownBy(() -> rollcall.httpClient().newCall(request).execute())
                    .hasMessageMatching(".* an earlier lookup failed: .* Next: [^.]+\\.");
        }
    }

    private static Rollcall connect(MockRegistry registry) {
        return LongTimeouts.builder(registry.uri()).build();
    }
}
