package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.process.ConsulAgent;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches through a real client agent that forwards only a few requests per second to its server. */
@Tag("slow")
class RateLimitedAgentTest {
    @AutoClose
    private final ConsulAgent server = ConsulAgent.inMemory();

    @AutoClose
    private final ConsulAgent agent = ConsulAgent.clientOf(server, "-hcl=limits { rpc_rate = 4 rpc_max_burst = 10 }");

    @Test
    void deliversAllChangesWithOneWatchIfAgentRejectsSomeQueries() {
        List<String> services =
                IntStream.range(0, 20).mapToObj(i -> "service" + i).toList();
        services.forEach(service -> registerInstance(service, 80));
        RecordingListener listener = new RecordingListener();

        try (RegistryBackend backend = new ConsulRegistryProvider().create(agent.uri(""), TestBackends.CONTEXT);
                Watch watch = backend.watch(Set.copyOf(services), listener)) {
            awaitLists(listener, services, 1);
            services.forEach(service -> registerInstance(service, 81));
            awaitLists(listener, services, 2);
        }

        assertThat(listener.failures()).isNotEmpty().allMatch(failure -> failure.contains("limits.rpc_rate"));
    }

    private void registerInstance(String service, int port) {
        server.registerForeign("""
                {"ID":"%s-%d","Name":"%1$s","Port":%2$d}""".formatted(service, port));
    }

    private static void awaitLists(RecordingListener listener, List<String> services, int size) {
        await().failFast("the watch has ended", () -> listener.ends() > 0)
                .untilAsserted(() -> assertThat(listener.views())
                        .filteredOn(view -> view.instances().size() == size)
                        .extracting(ServiceView::service)
                        .containsAll(services));
    }
}
