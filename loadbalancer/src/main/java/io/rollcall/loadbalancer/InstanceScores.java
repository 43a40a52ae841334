package io.rollcall.loadbalancer;

import java.util.function.Supplier;

/**
 * What {@link HealthScores} knows about one instance.
 *
 * <p><em>Concurrency:</em> any thread notes calls, without a lock on latencies and keys: a race only loses one sample.
 * The volatile fields are written under the balancer's lock.
 */
final class InstanceScores {
    /** The number of responses over which the latency is averaged. */
    private static final int LATENCY_SAMPLES = 16;

    /** More frequent samples would cost more than they add. */
    private static final long MIN_SAMPLE_GAP_NANOS = 1_000_000;

    private static final long SUCCESS_VALID_NANOS = 1_000_000_000L;

    final Score failing = new Score();
    final Score slow = new Score();
    final Score rejecting = new Score();

    /** The part of its weight that the scores leave the instance: above 0, at most 1. */
    volatile double share = 1;
    /** The share without regard to slowness. */
    volatile double reliability = 1;
    /** How often the scores halved the share when they were last applied. */
    volatile int halvings;
    /** Whether the instance gets calls even if it is ejected, because the others are overloaded. */
    volatile boolean needed;
    /** The latency that is expected of the instance, in nanoseconds; 0 while it is not judged for slowness. */
    volatile double expectedNanos;
    /** Explains why the share is below 1. */
    volatile Supplier<String> reason = () -> "";
    /** Whether listeners were last notified that the instance is degraded. */
    boolean degraded;

    /** The calls that were in flight when the instance last returned from an ejection. Further calls are trials. */
    int inFlightAtReturn = Integer.MAX_VALUE;
    /** Whether a trial was in flight at the last tick. */
    boolean hadTrial;

    int samples;
    long sampledAt;
    long warmSince;
    long respondedQuicklyAt;
    private double logNanos;

    /** Four hashes of 16 bits: the keys of the latest failed calls. */
    private long failedKeys;

    private int succeededKey;
    private long succeededAt;

    boolean isClean() {
        return halvings == 0 && failing.isClean() && slow.isClean() && rejecting.isClean();
    }

    void noteLatency(long nanos, long now) {
        if (samples == 0) {
            warmSince = now;
            respondedQuicklyAt = now - nanos;
        } else if (now - sampledAt < MIN_SAMPLE_GAP_NANOS) {
            return;
        }
        samples = Math.min(LATENCY_SAMPLES, samples + 1);
        logNanos += (Math.log(Math.max(1, nanos)) - logNanos) / samples;
        sampledAt = now;
    }

    /** Returns the geometric mean of the recent latencies, which a few long calls hardly move. */
    double typicalNanos() {
        return Math.exp(logNanos);
    }

    /** Notes a call with a hash key. Returns true if it failed, the key has failed before, and other keys succeed. */
    boolean isRepeatedFailure(String key, boolean failed, long now) {
        int hash = Math.floorMod(key.hashCode(), 0xffff) + 1;
        if (!failed) {
            succeededKey = hash;
            succeededAt = now;
            return false;
        }
        for (long keys = failedKeys; keys != 0; keys >>>= Short.SIZE) {
            if ((keys & 0xffff) == hash) {
                boolean othersSucceed = succeededKey != 0 && succeededKey != hash;
                // With few calls, successes are further apart, which is only suspicious if other keys fail, too.
                long valid = failing.badOfLast(3) < 2 ? 10 * SUCCESS_VALID_NANOS : SUCCESS_VALID_NANOS;
                return othersSucceed && now - succeededAt < valid;
            }
        }
        failedKeys = failedKeys << Short.SIZE | hash;
        return false;
    }
}
