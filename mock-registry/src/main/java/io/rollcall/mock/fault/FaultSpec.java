package io.rollcall.mock.fault;

import io.rollcall.mock.instance.Internal;
import io.rollcall.mock.internal.check.Require;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RequestPattern;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * An immutable definition of a fault. {@link Faults#on} offers a fluent way to create a definition.
 *
 * @param pattern the requests that the fault may affect
 * @param share the fraction of matching requests to affect, greater than 0 and at most 1
 * @param effect the effect on each affected request
 * @param minDelay the minimum delay before the effect, at least 0
 * @param maxDelay the maximum delay before the effect; the actual delay is uniformly distributed
 * @param times the maximum number of affected requests, at least 1
 * @param lasting the duration of the fault, measured on the registry's clock, or empty for no limit
 * @hidden
 */
@Internal
public record FaultSpec(
        RequestPattern pattern,
        double share,
        FaultEffect effect,
        Duration minDelay,
        Duration maxDelay,
        int times,
        Optional<Duration> lasting) {

    /**
     * Creates a fault definition.
     *
     * @throws IllegalArgumentException if a value is out of range, or an operation in the pattern does not support the
     *     effect
     */
    public FaultSpec {
        Require.that(share > 0 && share <= 1, "share", share, "above 0 and at most 1");
        Require.that(!minDelay.isNegative(), "delay", minDelay, "at least 0");
        Require.that(
                maxDelay.compareTo(minDelay) >= 0,
                "delay",
                maxDelay,
                "at least the shortest delay, " + Require.formatValue(minDelay));
        Require.that(times >= 1, "times", times, "at least 1");
        Require.that(lasting.isEmpty() || !lasting.get().isNegative(), "lasting", lasting, "at least 0");
        Set<Operation> unsupportedOperations = EnumSet.copyOf(pattern.operations());
        unsupportedOperations.removeAll(effect.kind().operations());
        Require.that(unsupportedOperations.isEmpty(), "effect", effect, "one that applies to " + unsupportedOperations);
    }

    /** Returns a description such as {@code heartbeat of order-service: respond 503}. */
    @Override
    public String toString() {
        String delaySuffix =
                maxDelay.isZero() ? "" : " after " + minDelay.toMillis() + " to " + maxDelay.toMillis() + " ms";
        String shareSuffix = share < 1 ? " for a share of " + share : "";
        return pattern + ": " + effect + delaySuffix + shareSuffix;
    }
}
