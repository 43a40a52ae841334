package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the default retention period, on a clock that advances by 9 s after each poll. */
@Tag("extended")
class EurekaRetentionTest extends EurekaListsFixture {

    @Test
    void retainsInstanceUntilHeartbeatAndCacheCanShowItAgain() {
        register("orders", "a");
        try (Rollcall caller = LongTimeouts.builder(URI.create(proxy.uri() + "?poll=1s"))
                .clock(clocks)
                .build()) {
            DiscoveredService orders = caller.service("orders");
            orders.awaitInstances(1, Duration.ofMinutes(1));
            awaitPoll();
            registry.restartEmpty();
            await().until(() -> !orders.retained().isEmpty());

            for (int seconds = 0; seconds < 70; seconds += 9) {
                clocks.advanceSeconds(9);
                awaitPoll();
            }

            assertThat(orders.instances()).hasSize(1);
        }
    }

    private void awaitPoll() {
        int initialCount = proxy.count(DELTA);
        await().until(() -> proxy.count(DELTA) > initialCount);
    }
}
