package io.rollcall.consul;

import static io.rollcall.consul.TestBackends.assertKind;
import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static io.rollcall.consul.TestClients.orders;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.testing.process.ConsulAgent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests agents that are killed and restart with or without their data. */
@Tag("process")
class ConsulRestartTest {

    @Test
    void continuesAfterAgentRestartsWithItsData() {
        try (ConsulAgent agent = ConsulAgent.withData();
                ConsulRegistry backend = TestBackends.of(agent, "")) {
            backend.register(orders(8080));
            ServiceView initialView = backend.fetch("orders", null).orElseThrow();

            agent.kill();
            assertKind(Kind.UNAVAILABLE, () -> backend.fetch("orders", initialView));
            agent.start();

            await().atMost(AWAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                assertThat(backend.isRegistered(orders(8080))).isTrue();
                backend.renew(orders(8080));
            });
            assertThat(backend.fetch("orders", null).orElseThrow().incarnation())
                    .isEqualTo(initialView.incarnation());
        }
    }

    @Test
    void lowerIndexStartsNewIncarnation() {
        try (ConsulAgent agent = ConsulAgent.inMemory();
                ConsulRegistry backend = TestBackends.of(agent, "");
                ConsulRegistry otherBackend = TestBackends.of(agent, "")) {
            // Register enough instances for the index to be lower after a restart, although startup also raises the
            // index.
            for (int port = 8080; port < 8110; port++) {
                backend.register(orders(port));
            }
            ServiceView initialView = backend.fetch("orders", null).orElseThrow();
            agent.kill();
            agent.start();

            ServiceView restartedView = backend.fetch("orders", initialView).orElseThrow();
            ServiceView otherView = otherBackend.fetch("orders", initialView).orElseThrow();

            assertThat(restartedView.revision()).isLessThan(initialView.revision());
            assertThat(restartedView.supersedes(initialView)).isTrue();
            assertThat(otherView.incarnation())
                    .isEqualTo(restartedView.incarnation())
                    .isNotEqualTo(initialView.incarnation());
            assertThat(backend.fetch("orders", null).orElseThrow().incarnation())
                    .isEqualTo(restartedView.incarnation());
        }
    }

    @Test
    void reportsNoEmptyListWithoutLeader() {
        try (ConsulAgent agent = ConsulAgent.withoutLeader();
                ConsulRegistry longTimeoutBackend = TestBackends.withTimeout(agent.uri(""), Duration.ofSeconds(15));
                ConsulRegistry backend = TestBackends.withTimeout(agent.uri(""), Duration.ofSeconds(2))) {
            CompletableFuture<Throwable> fetchFailure = CompletableFuture.supplyAsync(
                    () -> catchThrowable(() -> longTimeoutBackend.fetch("orders", null)),
                    task -> new Thread(task).start());

            assertKind(Kind.TIMEOUT, () -> backend.register(orders(8080)));
            assertThat(agent.get("/v1/agent/services")).as("told later").hasSize(1);
            assertThat(backend.isRegistered(orders(8080))).as("nobody can say").isTrue();
            assertThat(fetchFailure.join()).hasMessageContaining("500, No cluster leader");
            assertKind(Kind.UNAVAILABLE, () -> {
                throw fetchFailure.join();
            });
        }
    }
}
