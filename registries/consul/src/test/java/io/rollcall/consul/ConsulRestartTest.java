package io.rollcall.consul;

import static io.rollcall.consul.Backend.assertKind;
import static io.rollcall.consul.Connected.AWAIT_TIMEOUT;
import static io.rollcall.consul.Connected.orders;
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
    @Tag("F26")
    void continuesAfterAgentRestartsWithItsData() {
        try (ConsulAgent agent = ConsulAgent.withData();
                ConsulRegistry backend = Backend.of(agent, "")) {
            backend.register(orders(8080));
            ServiceView before = backend.fetch("orders", null).orElseThrow();

            agent.kill();
            assertKind(Kind.UNAVAILABLE, () -> backend.fetch("orders", before));
            agent.start();

            await().atMost(AWAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                assertThat(backend.holds(orders(8080))).isTrue();
                backend.renew(orders(8080));
            });
            assertThat(backend.fetch("orders", null).orElseThrow().incarnation())
                    .isEqualTo(before.incarnation());
        }
    }

    @Test
    @Tag("F20")
    void lowerIndexStartsNewIncarnation() {
        try (ConsulAgent agent = ConsulAgent.inMemory();
                ConsulRegistry backend = Backend.of(agent, "");
                ConsulRegistry other = Backend.of(agent, "")) {
            // Register enough instances for the index to be lower after a restart, although startup also raises the
            // index.
            for (int port = 8080; port < 8110; port++) {
                backend.register(orders(port));
            }
            ServiceView before = backend.fetch("orders", null).orElseThrow();
            agent.kill();
            agent.start();

            ServiceView after = backend.fetch("orders", before).orElseThrow();
            ServiceView byOther = other.fetch("orders", before).orElseThrow();

            assertThat(after.revision()).isLessThan(before.revision());
            assertThat(after.supersedes(before)).isTrue();
            assertThat(byOther.incarnation()).isEqualTo(after.incarnation()).isNotEqualTo(before.incarnation());
            assertThat(backend.fetch("orders", null).orElseThrow().incarnation())
                    .isEqualTo(after.incarnation());
        }
    }

    @Test
    @Tag("F26")
    void reportsNoEmptyListWithoutLeader() {
        try (ConsulAgent agent = ConsulAgent.withoutLeader();
                ConsulRegistry patient = Backend.within(agent.uri(""), Duration.ofSeconds(15));
                ConsulRegistry backend = Backend.within(agent.uri(""), Duration.ofSeconds(2))) {
            CompletableFuture<Throwable> read = CompletableFuture.supplyAsync(
                    () -> catchThrowable(() -> patient.fetch("orders", null)), task -> new Thread(task).start());

            assertKind(Kind.TIMEOUT, () -> backend.register(orders(8080)));
            assertThat(agent.get("/v1/agent/services")).as("told later").hasSize(1);
            assertThat(backend.holds(orders(8080))).as("nobody can say").isTrue();
            assertThat(read.join()).hasMessageContaining("500, No cluster leader");
            assertKind(Kind.UNAVAILABLE, () -> {
                throw read.join();
            });
        }
    }
}
