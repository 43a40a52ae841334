package io.rollcall.eureka;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.RandomWritesContract;
import io.rollcall.testing.process.EurekaProcess;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations against Spring Cloud's Eureka server. */
class EurekaRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private EurekaProcess server;

    @BeforeAll
    void start() {
        server = EurekaProcess.shared().ensureRunning();
    }

    @Override
    protected URI url(int endpoint) {
        return server.uri("ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 2;
    }

    @Override
    protected boolean override(ServiceInstance instance) {
        server.takeOutOfService(instance.service(), instance.id());
        return true;
    }
}
