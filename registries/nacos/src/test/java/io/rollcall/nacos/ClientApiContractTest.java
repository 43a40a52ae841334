package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the backend contract over the client API of Nacos 3, which the backend detects once. */
class ClientApiContractTest extends RegistryBackendContract {
    private final MockRegistry registry = MockRegistry.start();
    private final FakeServer server = FakeServer.withoutV1Instances(registry);

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return server.connect(context);
    }

    @Override
    protected void startOutage() {
        registry.faults().on().respond(503).untilCleared();
    }

    @Override
    protected void endOutage() {
        registry.faults().clear();
    }

    @Test
    void triesOlderApiOnlyOnce() {
        backend().register(orders());
        backend().renew(orders());
        backend().fetch("orders", null);

        assertThat(server.requests("/nacos/v1/.*")).isOne();
    }

    @AfterEach
    void stop() {
        server.close();
        registry.close();
    }
}
