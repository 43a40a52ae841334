package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.internal.health.Backpressure.Suspects.BROKEN;
import static io.rollcall.loadbalancer.internal.health.Backpressure.Suspects.NEARLY_HEALTHY;
import static io.rollcall.loadbalancer.internal.health.Backpressure.Suspects.SERVING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.loadbalancer.internal.health.Backpressure;
import io.rollcall.loadbalancer.internal.health.Backpressure.Suspects;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackpressureTest {
    private static final double BASELINE_SECONDS = 0.02;
    private static final double TICK_SECONDS = 0.25;

    private final Backpressure backpressure = new Backpressure();
    private double queueSeconds;

    @BeforeEach
    void learnBaselineLatency() {
        backpressure.tick(true, BROKEN, BASELINE_SECONDS, TICK_SECONDS);
    }

    @Test
    void sendsNoCallsBackToSuspectsWhileHealthyInstancesCope() {
        assertThat(averageShare(60, BROKEN, share -> 3 * BASELINE_SECONDS)).isZero();
    }

    @Test
    void sendsExcessLoadBackToSuspects() {
        // Half of the fleet is suspect, and the rest alone would have a load of 150%.
        DoubleUnaryOperator queue = share -> {
            queueSeconds = Math.max(0, queueSeconds + (1.5 / (1 + share) - 1) * TICK_SECONDS);
            return BASELINE_SECONDS + queueSeconds;
        };

        averageShare(60, BROKEN, queue);

        assertThat(averageShare(60, BROKEN, queue)).isCloseTo(0.5, within(0.05));
        assertThat(queueSeconds).isLessThan(1);
    }

    @Test
    void stopsIfLatencyDoesNotDependOnLoad() {
        assertThat(averageShare(15, BROKEN, share -> 2)).isGreaterThan(0.3);

        assertThat(averageShare(60, BROKEN, share -> 2)).isZero();
    }

    @Test
    void startsEarlierIfSuspectsStillServeCalls() {
        assertThat(averageShare(10, BROKEN, share -> 0.2)).isZero();
        assertThat(averageShare(10, SERVING, share -> 0.2)).isPositive();
    }

    @Test
    void acceptsAlmostNoQueueIfSuspectsAreNearlyHealthy() {
        assertThat(averageShare(10, SERVING, share -> 2 * BASELINE_SECONDS)).isZero();
        assertThat(averageShare(10, NEARLY_HEALTHY, share -> 2 * BASELINE_SECONDS))
                .isPositive();
    }

    @Test
    void treatsRefusalsAsOverloadIfSuspectsStillServeCalls() {
        double share = averageShare(10, SERVING, ignored -> {
            backpressure.recordHealthyResponse(0, true);
            return BASELINE_SECONDS;
        });

        assertThat(share).isPositive();
    }

    @Test
    void remembersTimeLimitUntilCallSucceedsAfterLongerWait() {
        backpressure.recordTimeout(400_000_000);
        backpressure.recordSuccess(400_000_000);
        assertThat(averageShare(10, BROKEN, share -> 0.09)).isZero();
        assertThat(averageShare(600, BROKEN, share -> BASELINE_SECONDS)).isZero();
        assertThat(averageShare(2, BROKEN, share -> 0.2)).isPositive();

        backpressure.recordSuccess(401_000_000);
        averageShare(10, BROKEN, share -> 0.2);

        assertThat(backpressure.minShare()).isZero();
    }

    @Test
    void toleratesTimeLimitOfZero() {
        backpressure.recordTimeout(0);

        assertThat(averageShare(10, BROKEN, share -> BASELINE_SECONDS)).isZero();
    }

    /** @param latency the latency of the healthy instances in seconds, given the share of the suspects */
    private double averageShare(int seconds, Suspects suspects, DoubleUnaryOperator latency) {
        double sum = 0;
        for (int tick = 0; tick < seconds / TICK_SECONDS; tick++) {
            double latencySeconds = latency.applyAsDouble(backpressure.minShare());
            for (int response = 0; response < 4; response++) {
                backpressure.recordHealthyResponse((long) (latencySeconds * 1e9), false);
            }
            backpressure.tick(true, suspects, latencySeconds, TICK_SECONDS);
            sum += backpressure.minShare() * TICK_SECONDS;
        }
        return sum / seconds;
    }
}
