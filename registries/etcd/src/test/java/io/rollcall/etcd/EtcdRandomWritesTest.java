package io.rollcall.etcd;

import io.rollcall.testing.RandomWritesContract;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations against a real server. */
class EtcdRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private EtcdServer server;

    @BeforeAll
    void start() {
        server = EtcdServer.start();
    }

    @Override
    protected URI url(int endpoint) {
        return server.uri("ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 2;
    }
}
