package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.test.RegistryBackendContract;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the backend contract over the API of Nacos 3. */
class NacosContractTest extends RegistryBackendContract {
    private final MockRegistry registry = MockRegistry.start();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        URI uri = URI.create("nacos://127.0.0.1:" + registry.port() + "?poll=1s");
        return new NacosRegistryProvider().create(uri, context);
    }

    @Test
    void removalIsNoExpiryUnlessInstanceWasOverdue() {
        ServiceInstance removed = orders().toBuilder().generation(1).build();
        backend().register(removed);
        ServiceView before = backend().fetch("orders", null).orElseThrow();

        backend().deregister(removed);

        assertThat(backend().fetch("orders", before).orElseThrow().departures())
                .containsEntry(removed.id(), Departure.UNKNOWN);
    }

    @AfterEach
    void stop() {
        registry.close();
    }
}
