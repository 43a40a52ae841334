package io.rollcall.nacos;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.testing.process.RealTime;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an idle subscriber, whose token expires because no request needs it. */
@Tag("slow")
class NacosTokenExpiryTest {
    private static final Duration TOKEN_TTL = Duration.ofSeconds(20);

    @AutoClose
    private final NacosProcess server = NacosProcess.withUsers(
            NacosProcess.Version.V3_1,
            "secret",
            "-Dnacos.core.auth.plugin.nacos.token.expire.seconds=" + TOKEN_TTL.toSeconds());

    @Test
    void receivesPushAndRenewsSubscriptionAfterTokenHasExpired() {
        BackendContext context = BackendContext.builder(TimeSource.system(), AWAIT_TIMEOUT)
                .discoveryTtl(Duration.ofSeconds(3))
                .credentials(Credentials.basic("nacos", "secret"))
                .build();
        RecordingListener listener = new RecordingListener();
        try (RegistryBackend backend = new NacosRegistryProvider().create(server.uri("poll=60m"), context)) {
            // Nacos rejects a new user until it has reloaded its cache of users.
            await().pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> backend.fetch("orders", null));
            backend.watch(Set.of("orders"), listener);
            listener.awaitView(view -> view.instances().isEmpty());
            RealTime.sleep(TOKEN_TTL.plusSeconds(2));

            server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80"
                    + "&metadata=preserved.heart.beat.timeout%3D3600000,preserved.ip.delete.timeout%3D3600000");
            listener.awaitView(view -> view.instances().size() == 1);

            int viewCount = listener.views().size();
            await("renewal").until(() -> listener.views().size() > viewCount);
            listener.awaitConfirmed("orders", 1);
            assertThat(listener.failures()).isEmpty();
        }
    }
}
