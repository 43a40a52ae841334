package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.test.RecordingListener;
import java.net.URI;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The mock registry, like the relay, ignores the filter of a poll and sends the whole list. */
class PolledMockRegistryTest {
    @Test
    void deliversChangeIfServerIgnoresFilter() {
        RecordingListener listener = new RecordingListener();
        try (MockRegistry registry = MockRegistry.start();
                ConsulRegistry backend =
                        TestBackends.of(URI.create("consul://127.0.0.1:" + registry.port()), TestBackends.POLLING)) {
            registry.add("orders", "http://127.0.0.1:9000");
            backend.watch(Set.of("orders"), listener);
            listener.awaitKeepAlives(3);

            registry.add("orders", "http://127.0.0.1:9001");

            listener.awaitView(view -> view.instances().size() == 2);
            assertThat(listener.views()).hasSize(2);
            assertThat(listener.failures()).isEmpty();
        }
    }
}
