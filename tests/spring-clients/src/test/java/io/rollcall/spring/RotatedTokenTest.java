package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.testing.process.ConsulAgent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.JsonNode;

/** A vault renews the token in the environment of an application, whose registry is a Consul that asks for one. */
@Tag("process")
class RotatedTokenTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String RULES =
            "{\"Name\":\"app\",\"Rules\":\"service_prefix \\\"\\\" { policy = \\\"write\\\" }"
                    + " node_prefix \\\"\\\" { policy = \\\"read\\\" }\"}";

    private final ConsulAgent consul = ConsulAgent.withAcl();
    private final Map<String, Object> vault = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        consul.close();
    }

    private JsonNode newToken() {
        JsonNode token = consul.put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"app\"}]}");
        vault.put("consul.token", token.path("SecretID").stringValue());
        return token;
    }

    private void delete(JsonNode token) {
        consul.delete("/v1/acl/token/" + token.path("AccessorID").stringValue());
    }

    private ConfigurableApplicationContext started() {
        return SmallApplication.builder("orders", consul.uri("ttl=3s"), "rollcall.token=${consul.token}")
                .initializers(app ->
                        app.getEnvironment().getPropertySources().addFirst(new MapPropertySource("vault", vault)))
                .run();
    }

    @Test
    void keepsRegistrationAndDiscoveryAfterTokenRotation() {
        consul.put("/v1/acl/policy", RULES);
        JsonNode first = newToken();
        try (ConfigurableApplicationContext app = started()) {
            Rollcall rollcall = app.getBean(Rollcall.class);
            rollcall.service("orders").awaitInstances(1, SOON);

            JsonNode second = newToken();
            delete(first);
            awaitHeartbeats();
            vault.remove("consul.token"); // The last one is used on.
            awaitHeartbeats();

            delete(second); // Before there is another.
            await().atMost(SOON).until(() -> !isPassing());
            newToken();
            await().atMost(SOON).until(this::isPassing);
            consul.registerForeign("{\"Name\":\"orders\",\"Port\":81}");
            rollcall.service("orders").awaitInstances(2, SOON);
        }
        assertThat(consul.get("/v1/health/service/orders")).hasSize(1);
    }

    /** For longer than the lease. */
    private void awaitHeartbeats() {
        await().during(Duration.ofSeconds(5)).atMost(SOON).until(this::isPassing);
    }

    private boolean isPassing() {
        return consul.get("/v1/agent/checks").findValuesAsString("Status").equals(List.of("passing"));
    }
}
