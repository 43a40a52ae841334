package io.rollcall.nacos;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.anyRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.security.Credentials;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.testing.process.StandardError;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

@Isolated("reads standard error")
class NacosWarningsTest {
    private static final String LOGIN = "/nacos/v3/auth/user/login";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofMinutes(1));

    @AutoClose
    private final FakeServer server = FakeServer.start();

    @AutoClose
    private final StandardError log = StandardError.capture();

    @Test
    void warnsOnceIfRejectedLoginIsNotNeeded() {
        server.stub(".*/login", aResponse().withStatus(500));
        server.stubList("");
        try (NacosRegistry backend = server.connect(CONTEXT.withCredentials(Credentials.basic("ann", "s3cret")))) {
            backend.fetch("orders", null);
            backend.fetch("orders", null);
        }

        assertThat(log.text()).containsOnlyOnce("continues without a token").doesNotContain("s3cret");
    }

    /** Nacos responds with 403 after a changed password, and with 500 after a deleted account. */
    @ParameterizedTest
    @CsvSource({"401, 1", "403, 1", "500, 1", "404, 0", "429, 0", "502, 0", "503, 0"})
    void warnsOncePerEpisodeIfRenewalIsRejected(int status, int warningsPerEpisode) {
        VirtualScheduler clock = new VirtualScheduler();
        BackendContext context =
                BackendContext.of(clock, Duration.ofMinutes(1)).withCredentials(Credentials.basic("ann", "s3cret"));
        server.stubList("");
        try (NacosRegistry backend = server.connect(context)) {
            for (int episode = 1; episode <= 2; episode++) {
                server.stub(LOGIN, ok("{\"accessToken\":\"issued-" + episode + "\",\"tokenTtl\":18000}"));
                fetchUntilToken(backend, "issued-" + episode);
                clock.leap(Duration.ofHours(4));

                for (int loginStatus : new int[] {status, 503, status}) {
                    server.stub(LOGIN, aResponse().withStatus(loginStatus).withBody("ann s3cret"));
                    fetchUntilLoginHasEnded(backend);
                }

                assertThat(log.text().lines().filter(line -> line.contains("WARN")))
                        .hasSize(episode * warningsPerEpisode)
                        .allMatch(line -> line.contains("Failed to renew") && line.contains("status " + status));
            }
        }
        assertThat(log.text()).doesNotContain("s3cret", "issued-");
    }

    private void fetchUntilToken(NacosRegistry backend, String token) {
        await().pollInterval(POLL_INTERVAL).until(() -> {
            backend.fetch("orders", null);
            return !server.server()
                    .findAll(anyRequestedFor(anyUrl()).withHeader("Authorization", equalTo("Bearer " + token)))
                    .isEmpty();
        });
    }

    /** Only one login runs at a time, so the third request shows that an earlier login has got the current stub. */
    private void fetchUntilLoginHasEnded(NacosRegistry backend) {
        long minLogins = server.requests(LOGIN) + 3;
        await().pollInterval(POLL_INTERVAL).until(() -> {
            backend.fetch("orders", null);
            return server.requests(LOGIN) >= minLogins;
        });
    }

    /** Each state takes about 55 characters. The local instance has port 80. */
    @ParameterizedTest
    @CsvSource({"80, 10, 0, 0", "80, 17, 0, 1", "80, 2, 850, 1", "80, 1, 950, 0", "81, 17, 0, 0"})
    void warnsOnceBeforeSavedStatesFillMetadata(int port, int stateCount, int otherLength, int warnings) {
        ObjectNode entry = Json.newObject().put("ip", "10.0.0.1").put("port", port);
        ObjectNode metadata = entry.putObject("metadata").put("note", "x".repeat(otherLength));
        for (int number = 1; number <= stateCount; number++) {
            metadata.put("rollcall." + number, "UP 0 1767225600000 orders-10.0.0.1-" + port + " 1.4.0");
        }
        server.stubList(new String(Json.write(entry), UTF_8));
        ServiceInstance instance =
                ServiceInstance.named("orders").host("10.0.0.1").port(80).build();
        try (NacosRegistry backend = server.connect(CONTEXT)) {
            backend.isRegistered(instance);
            backend.isRegistered(instance);
        }

        assertThat(log.text().lines().filter(line -> line.contains("delete all rollcall.N keys")))
                .hasSize(warnings);
    }
}
