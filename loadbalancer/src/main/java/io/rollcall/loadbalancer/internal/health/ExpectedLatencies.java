package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.InstanceScores;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Computes the latency that {@link HealthScores} expects of each instance. If the fastest instances slow down, the
 * expected latency of the other instances rises too. An instance's expected latency falls only when the instance itself
 * speeds up. A new instance has no expected latency until it has warmed up.
 *
 * <p><em>Concurrency:</em> the methods run under the balancer's lock.
 */
final class ExpectedLatencies {
    /** In a large service, the typical latency is estimated from a sample of about this many instances. */
    private static final int MAX_SAMPLE = 64;

    private static final long LATENCY_VALID_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long WARM_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long MAX_WARM_UP_NANOS = Duration.ofMinutes(10).toNanos();

    private ExpectedLatencies() {}

    /** Updates the expected latency of each instance. Returns the median latency of the healthy instances, or 0. */
    static double update(List<TrackedCandidate> all, long now) {
        double[] sample = new double[2 * MAX_SAMPLE];
        int size = 0;
        for (int i = 0; i < all.size(); i += Math.max(1, all.size() / MAX_SAMPLE)) {
            InstanceScores health = all.get(i).stats().health();
            if (health.samples > 0 && health.halvings == 0 && now - health.sampledAt < LATENCY_VALID_NANOS) {
                sample[size++] = health.typicalNanos();
            }
        }
        if (size == 0) {
            return 0;
        }
        Arrays.sort(sample, 0, size);
        double median = sample[(size - 1) / 2];
        double fast = sample[(size - 1) / 4];
        for (TrackedCandidate candidate : all) {
            InstanceScores health = candidate.stats().health();
            double expected = health.expectedNanos;
            if (expected > fast) {
                health.expectedNanos = Math.max(fast, Math.min(expected, health.typicalNanos()));
            } else if (expected > 0) {
                health.expectedNanos = fast;
            } else if (health.samples > 0 && isWarm(candidate, median, now)) {
                health.expectedNanos = median;
            }
        }
        return median;
    }

    /** Returns whether a new instance has matched the latency of its peers for long enough to count as warm. */
    private static boolean isWarm(TrackedCandidate candidate, double median, long now) {
        InstanceScores health = candidate.stats().health();
        if (health.typicalNanos() > 1.5 * median) {
            health.warmSince = now;
        }
        return now - health.warmSince >= WARM_NANOS || !candidate.stats().startedWithin(MAX_WARM_UP_NANOS, now);
    }
}
