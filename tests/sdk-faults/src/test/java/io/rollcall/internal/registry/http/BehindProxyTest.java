package io.rollcall.internal.registry.http;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.PushedSnapshots;
import io.rollcall.testing.process.Nginx;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollcall's own registry behind a real nginx, which buffers responses by default. */
@Tag("process")
class BehindProxyTest {
    @Test
    void deliversEventsThroughBufferingProxy() {
        PushedSnapshots pushes = new PushedSnapshots();
        try (MockRegistry registry = MockRegistry.start();
                Nginx proxy = Nginx.inFrontOf(registry.port(), "");
                Rollcall caller = LongTimeouts.builder()
                        .registry("http://" + proxy.authority())
                        .listener(pushes)
                        .build()) {
            caller.service("orders");

            pushes.awaitPush("orders", 0);
        }
    }
}
