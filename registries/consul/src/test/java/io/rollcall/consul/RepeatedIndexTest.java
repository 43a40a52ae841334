package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a server that restarts empty and reaches its former index. A real server does so often, but not always. */
class RepeatedIndexTest {
    @RegisterExtension
    static final FakeAgent AGENT = new FakeAgent();

    @Test
    void fetchReturnsOtherInstancesWithKnownIndex() {
        try (ConsulRegistry backend = AGENT.connect("")) {
            listInstance(8080);
            ServiceView before = backend.fetch("orders", null).orElseThrow();
            listInstance(8081);

            ServiceView after = backend.fetch("orders", before).orElse(before);

            assertThat(after.instances()).extracting(ServiceInstance::port).containsExactly(8081);
            assertThat(backend.fetch("orders", after)).isEmpty();
        }
    }

    private static void listInstance(int port) {
        AGENT.stubAll(FakeAgent.list(13, "[" + FakeAgent.entry("orders", port) + "]"));
    }
}
