package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server, under a path that does not exist initially. */
@Tag("process")
class ZookeeperContractTest extends RegistryBackendContract {
    private static final int INSTANCES = 60;

    @RegisterExtension
    static final ZookeeperServer ZOOKEEPER = ZookeeperServer.start();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.EXPIRED);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ZookeeperRegistryProvider().create(ZOOKEEPER.uri("/shop/eu?format=curator"), context);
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
