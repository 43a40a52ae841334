package io.rollcall.internal.registry.http;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;

/** Runs the backend contract against the mock registry. */
class MockRegistryContractTest extends RegistryBackendContract implements CallByNameContract {
    private final MockRegistry registry = MockRegistry.start();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new HttpRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return registry.uri();
    }

    @Override
    protected void startOutage() {
        registry.faults().on().respond(503).untilCleared();
    }

    @Override
    protected void endOutage() {
        registry.faults().clear();
    }

    @AfterEach
    void stop() {
        registry.close();
    }
}
