package io.rollcall.production;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** Waits that suit real registries. */
final class Waits {
    /** Eureka can serve an outdated response for three minutes, and a startup on a busy machine takes as long. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(5);

    /** Most conditions send requests to the processes, which share two cores. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private Waits() {}

    static ConditionFactory waitFor(String description) {
        return await(description).atMost(SETTLE_TIMEOUT).pollInterval(POLL_INTERVAL);
    }
}
