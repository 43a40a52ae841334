package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Watch;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operators change the authentication of a real etcd, which issues JWTs, while clients run. */
@Tag("process")
class EtcdAuthenticationTest {
    private static final BackendContext ROOT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(30))
            .withCredentials(Credentials.basic("root", "root-password"));

    private final EtcdServer server = EtcdServer.withJwt();
    private final EtcdUrl url = EtcdUrl.of(server.uri("ttl=30s"));
    private final EtcdRegistry backend = new EtcdRegistry(url, ROOT, Duration.ofMillis(300));

    @BeforeEach
    void addRoot() {
        server.call("auth/user/add", "{\"name\":\"root\",\"password\":\"root-password\"}");
        server.call("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    }

    @AfterEach
    void close() {
        backend.close();
        server.close();
    }

    private static ServiceInstance orders(int port) {
        return ServiceInstance.named("orders")
                .host("10.0.0.1")
                .port(port)
                .generation(1)
                .build();
    }

    @Test
    void passwordWorksBeforeAndAfterAuthenticationIsEnabled() {
        backend.register(orders(8001));

        server.call("auth/enable", "{}");
        backend.register(orders(8002));

        assertThat(backend.fetch("orders", null).orElseThrow().instances()).hasSize(2);
        assertThat(server.logins()).isOne();
    }

    @Test
    void logsInAgainAfterAnotherUserIsAdded() {
        server.call("auth/enable", "{}");
        backend.register(orders(8001));

        addUser();
        backend.register(orders(8002));

        assertThat(backend.fetch("orders", null).orElseThrow().instances()).hasSize(2);
    }

    @Test
    void watchContinuesAfterAnotherUserIsAdded() {
        server.call("auth/enable", "{}");
        RecordingListener listener = new RecordingListener();
        try (Watch watch = backend.watch(Set.of("orders"), listener)) {
            assertThat(watch).isNotNull();
            listener.awaitSigns(1);

            addUser();

            listener.awaitSigns(listener.signs() + 3); // Each new stream sends the token.
            assertThat(listener.ends()).isZero();
        }
    }

    private void addUser() {
        try (Gateway admin = new Gateway(url, ROOT, Duration.ofSeconds(1))) {
            admin.call(
                    "adding a user",
                    "auth/user/add",
                    Json.newObject().put("name", "another-team").put("password", "another-password"));
        }
    }
}
