package io.rollcall.consul;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;

/** Runs the backend contract against mock-registry, which must behave like a real agent. */
class MockRegistryContractTest extends RegistryBackendContract {
    private final MockRegistry registry = MockRegistry.start();

    @AfterEach
    void close() {
        registry.close();
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ConsulRegistryProvider().create(URI.create("consul://127.0.0.1:" + registry.port()), context);
    }
}
