package io.rollcall.nacos;

import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.RandomWritesContract;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations against mock-registry's dialect, because a real Nacos starts slowly. */
class NacosDialectRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private MockRegistry server;

    @BeforeAll
    void start() {
        server = MockRegistry.builder().refreshCallers(false).start();
    }

    @Override
    protected URI url(int endpoint) {
        return URI.create("nacos://127.0.0.1:" + server.port() + "?ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 2;
    }
}
