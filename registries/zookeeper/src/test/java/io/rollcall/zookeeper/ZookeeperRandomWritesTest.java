package io.rollcall.zookeeper;

import io.rollcall.testing.RandomWritesContract;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations with two sessions of a real server. */
class ZookeeperRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private ZookeeperServer server;

    @BeforeAll
    void start() {
        server = ZookeeperServer.start();
    }

    @Override
    protected URI url(int endpoint) {
        return server.uri("?ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 1;
    }

    @Override
    protected boolean usesHttp() {
        return false;
    }
}
