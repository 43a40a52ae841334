package io.rollcall.internal.registry.http;

import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.testing.process.Nginx;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollcall's own registry behind a real nginx, which buffers responses by default. */
@Tag("process")
class BehindProxyTest {
    @Test
    void deliversEventsThroughBufferingProxy() {
        try (MockRegistry registry = MockRegistry.start();
                Nginx proxy = Nginx.inFrontOf(registry.port(), "");
                Rollcall caller = Rollcall.connect("http://" + proxy.authority())) {
            DiscoveredService orders = caller.service("orders");

            await().atMost(Duration.ofSeconds(60)).until(() -> orders.snapshot().source() == Source.PUSH);
        }
    }
}
