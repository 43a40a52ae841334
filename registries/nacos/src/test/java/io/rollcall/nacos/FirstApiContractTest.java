package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the backend contract over the API of Nacos 1 and 2, which the backend detects once. */
class FirstApiContractTest extends RegistryBackendContract {
    private final MockRegistry registry = MockRegistry.start();
    private final FakeServer server = FakeServer.withoutApi("v3", registry);

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return server.connect(context);
    }

    @Test
    void triesNewerApiOnlyOnce() {
        backend().register(orders());
        backend().renew(orders());
        backend().fetch("orders", null);

        assertThat(server.requests("/nacos/v3/.*")).isOne();
    }

    @AfterEach
    void stop() {
        server.close();
        registry.close();
    }
}
