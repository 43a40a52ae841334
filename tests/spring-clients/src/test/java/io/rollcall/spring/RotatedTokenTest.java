package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.testing.process.ConsulAgent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.JsonNode;

/** Simulates a vault that rotates the token in an application's environment. The registry is a Consul with ACLs. */
@Tag("process")
class RotatedTokenTest {
    private static final String RULES =
            "{\"Name\":\"app\",\"Rules\":\"service_prefix \\\"\\\" { policy = \\\"write\\\" }"
                    + " node_prefix \\\"\\\" { policy = \\\"read\\\" }\"}";

    @AutoClose
    private final ConsulAgent consul = ConsulAgent.withAcl();

    private final Map<String, Object> vault = new ConcurrentHashMap<>();

    private JsonNode newToken() {
        JsonNode token = consul.put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"app\"}]}");
        vault.put("consul.token", token.path("SecretID").stringValue());
        return token;
    }

    private void deleteToken(JsonNode token) {
        consul.delete("/v1/acl/token/" + token.path("AccessorID").stringValue());
    }

    private ConfigurableApplicationContext startApplication() {
        return SmallApplication.builder("orders", consul.uri("ttl=3s"), "rollcall.token=${consul.token}")
                .initializers(app ->
                        app.getEnvironment().getPropertySources().addFirst(new MapPropertySource("vault", vault)))
                .run();
    }

    @Test
    void keepsRegistrationAndDiscoveryAfterTokenRotation() {
        consul.put("/v1/acl/policy", RULES);
        JsonNode firstToken = newToken();
        try (ConfigurableApplicationContext app = startApplication()) {
            Rollcall rollcall = app.getBean(Rollcall.class);
            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);

            JsonNode secondToken = newToken();
            deleteToken(firstToken);
            awaitHeartbeats();
            vault.remove("consul.token"); // Rollcall keeps using the last token.
            awaitHeartbeats();

            deleteToken(secondToken); // Revoke the token before a new token exists.
            await().until(() -> !isPassing());
            newToken();
            await().until(this::isPassing);
            consul.registerForeign("{\"Name\":\"orders\",\"Port\":81}");
            rollcall.service("orders").awaitInstances(2, AWAIT_TIMEOUT);
        }
        assertThat(consul.get("/v1/health/service/orders")).hasSize(1);
    }

    /** Asserts that the check keeps passing for longer than the lease. */
    private void awaitHeartbeats() {
        await().during(Duration.ofSeconds(5)).until(this::isPassing);
    }

    private boolean isPassing() {
        return consul.get("/v1/agent/checks").findValuesAsString("Status").equals(List.of("passing"));
    }
}
