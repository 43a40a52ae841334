package io.rollcall.internal.registry.http;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.RandomWritesContract;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations against Rollcall's own protocol. */
class MockRegistryRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private MockRegistry server;

    @BeforeAll
    void start() {
        server = MockRegistry.builder()
                .ttl(ttl())
                .heartbeat(ttl().dividedBy(3))
                .refreshCallers(false)
                .start();
    }

    @Override
    protected URI url(int endpoint) {
        return server.uri();
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 1;
    }

    @Override
    protected boolean override(ServiceInstance instance) {
        return server.drain(instance.service(), instance.id(), true);
    }
}
