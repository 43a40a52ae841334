package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenHttpTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().token("s3cret").start();

    private final Api api = Api.of(registry);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/services",
                "/services/orders/instances",
                "/services/events?service=a",
                "/metrics",
                "/no",
                "/services?accessToken=s3cret",
                "/services?token=s3cret"
            })
    void dataEndpointsRequireToken(String path) {
        Api.Response response = api.get(path);

        assertThat(response.status()).isEqualTo(401);
        assertThat(response.header("WWW-Authenticate")).startsWith("Bearer ");
        assertThat(response.problem("action")).contains("token");
        assertThat(response.body()).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Bearer", "Bearer ", "Bearer s3cre", "Bearer s3cret1", "s3cret", "Basic s3cret", "Basic ü", " "})
    void rejectsWrongToken(String authorization) {
        assertThat(api.get("/services", "Authorization", authorization).status())
                .isEqualTo(401);
    }

    @Test
    void acceptsEveryTokenFormat() {
        String pair = Base64.getEncoder().encodeToString("ann:s3cret".getBytes(StandardCharsets.UTF_8));

        assertThat(api.get("/services", "Authorization", "Bearer s3cret").status())
                .isEqualTo(200);
        assertThat(api.get("/services", "Authorization", "bearer  s3cret").status())
                .isEqualTo(200);
        assertThat(api.get("/services", "Authorization", "Basic " + pair).status())
                .isEqualTo(200);
        assertThat(api.get("/services", "X-Consul-Token", "s3cret").status()).isEqualTo(200);
        assertThat(Api.status(registry, "/v1/catalog/services?token=s3cret")).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/openapi.yaml", "/healthz", "/readyz"})
    void publicEndpointsNeedNoToken(String path) {
        assertThat(api.get(path).status()).isEqualTo(200);
    }

    @Test
    void registersNothingWithoutToken() {
        assertThat(api.register("{'serviceName':'a','ip':'10.0.0.1','port':1}").status())
                .isEqualTo(401);
        assertThat(registry.services()).isEmpty();
    }
}
