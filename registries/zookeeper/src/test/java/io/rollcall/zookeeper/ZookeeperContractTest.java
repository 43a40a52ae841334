package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server, under a path that does not exist initially. */
@Tag("process")
class ZookeeperContractTest extends RegistryBackendContract implements CallByNameContract {
    private static final int INSTANCES = 60;

    @RegisterExtension
    static final ZookeeperServer ZOOKEEPER = ZookeeperServer.start();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.EXPIRED);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ZookeeperRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return ZOOKEEPER.uri("/shop/eu?format=curator");
    }

    @Override
    protected void addInvalidEntry(String service) {
        ZOOKEEPER.put("/shop/eu/services/" + service + "/broken", "{");
    }

    @Test
    void manyInstancesAreReadWithFewRequests() throws IOException {
        for (int i = 0; i < INSTANCES; i++) {
            backend().register(orders().toBuilder().id("orders-" + i).build());
        }
        long initialRequests = ZOOKEEPER.requestCount();

        assertThat(backend().fetch("orders", null).orElseThrow().instances()).hasSize(INSTANCES);

        assertThat(ZOOKEEPER.requestCount() - initialRequests).isLessThan(INSTANCES / 4);
    }
}
