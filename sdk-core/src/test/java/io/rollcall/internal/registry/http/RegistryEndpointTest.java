package io.rollcall.internal.registry.http;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryEndpointTest {

    @ParameterizedTest
    @ValueSource(strings = {"http://discovery:8761/eureka", "http://discovery:8761/eureka/"})
    void explainsEurekaStyleUrl(String defaultZone) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RegistryEndpoint.of(URI.create(defaultZone)))
                .withMessageContainingAll("eureka://discovery:8761", "rollcall-backend-eureka");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-registry", "shop_registry"})
    void namesHostOfInvalidUrl(String host) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RegistryEndpoint.of(URI.create("http://" + host + ":8848?token=secret")))
                .withMessageStartingWith("registry: http://" + host + "…");
    }
}
