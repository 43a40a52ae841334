package io.rollcall.consul;

import io.rollcall.RollcallBuilder;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.time.Duration;

/** Common setup for tests that use the public API. */
final class TestClients {
    static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(20);

    private TestClients() {}

    /** Returns a builder with a short drain time. */
    static RollcallBuilder builder(URI uri) {
        return LongTimeouts.builder(uri).drainDelay(Duration.ofMillis(200));
    }

    static ServiceInstance orders(int port) {
        return ServiceInstance.named("orders").host("127.0.0.1").port(port).build();
    }
}
