package io.rollcall.nacos;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;

/** Runs the backend contract over the V1 API, which the backend prefers. */
class NacosContractTest extends RegistryBackendContract {
    private final MockRegistry registry = MockRegistry.start();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.UNKNOWN);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        URI uri = URI.create("nacos://127.0.0.1:" + registry.port() + "?poll=1s");
        return new NacosRegistryProvider().create(uri, context);
    }

    @AfterEach
    void stop() {
        registry.close();
    }
}
