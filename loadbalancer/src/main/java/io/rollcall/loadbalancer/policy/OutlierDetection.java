package io.rollcall.loadbalancer.policy;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configures outlier detection, which sends fewer calls to instances that perform worse than their peers. Each instance
 * has health scores for failures, for slow responses, and for rejecting every request. The scores reduce the instance's
 * share of the traffic, and an instance that keeps failing is ejected. The best instance always keeps its full share.
 * If the healthy instances become overloaded, traffic returns to the degraded instances.
 *
 * <p>An instance that refuses connections receives no calls until a probe connects. {@code maxEjection} and
 * {@code maxEjected} do not apply to such an instance.
 *
 * <p>Outlier detection is enabled by default and needs no tuning. Use {@link #disabled()} if another layer, such as a
 * service mesh, already ejects instances. This class is immutable and thread-safe.
 *
 * <p>Relative scores have these limits:
 *
 * <ul>
 *   <li>If the whole service is overloaded and timeouts are short, ejections can make the overload worse.
 *   <li>Latency is compared within a destination. If most of its instances are slow from the start, they keep their
 *       share.
 *   <li>If all instances slow down and half of them recover, the others lose their share within about ten minutes, even
 *       if the fast responses are wrong.
 *   <li>After a shared slowdown of more than an hour, an instance that stays slow keeps its share.
 *   <li>An instance that returns 4xx can attract calls, because it looks less busy.
 *   <li>In a nearly idle service with a hash strategy, one user who keeps canceling long polls can get an instance
 *       ejected.
 *   <li>An instance that gets no calls, because of an open circuit breaker or missing TLS, counts as a healthy peer.
 * </ul>
 *
 * @since 0.1
 */
public final class OutlierDetection {
    private static final OutlierDetection DEFAULTS = builder().build();
    private static final OutlierDetection DISABLED = builder().enabled(false).build();

    private final boolean isEnabled;
    private final boolean slowness;
    private final Duration maxEjection;
    private final double maxEjected;

    private OutlierDetection(boolean isEnabled, boolean slowness, Duration maxEjection, double maxEjected) {
        this.isEnabled = isEnabled;
        this.slowness = slowness;
        this.maxEjection = maxEjection;
        this.maxEjected = maxEjected;
    }

    /** Returns the default settings, which are documented in {@link Builder}. */
    public static OutlierDetection defaults() {
        return DEFAULTS;
    }

    /** Returns settings that disable outlier detection. */
    public static OutlierDetection disabled() {
        return DISABLED;
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts from these values. */
    public Builder toBuilder() {
        return builder()
                .enabled(isEnabled)
                .slowness(slowness)
                .maxEjection(maxEjection)
                .maxEjected(maxEjected);
    }

    /** Returns whether outlier detection is enabled. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** Returns whether slow instances receive fewer calls if the strategy balances load. */
    public boolean slowness() {
        return slowness;
    }

    /** Returns the maximum duration of an ejection. */
    public Duration maxEjection() {
        return maxEjection;
    }

    /** Returns the maximum fraction of instances that may be ejected at the same time. */
    public double maxEjected() {
        return maxEjected;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OutlierDetection that
                && isEnabled == that.isEnabled
                && slowness == that.slowness
                && maxEjection.equals(that.maxEjection)
                && Double.compare(maxEjected, that.maxEjected) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(isEnabled, slowness, maxEjection, maxEjected);
    }

    @Override
    public String toString() {
        return !isEnabled
                ? "off"
                : "OutlierDetection[slowness=" + slowness + ", maxEjection=" + maxEjection + ", maxEjected="
                        + maxEjected + "]";
    }

    /**
     * A builder for {@link OutlierDetection}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private boolean enabled = true;
        private boolean slowness = true;
        private Duration maxEjection = Duration.ofSeconds(75);
        private double maxEjected = 1;

        private Builder() {}

        /** Sets whether outlier detection is enabled. Default: true. */
        public Builder enabled(boolean enabled) {
            this.enabled = enabled;
            return this;
        }

        /** Sets whether slow instances receive fewer calls if the strategy balances load. Default: true. */
        public Builder slowness(boolean slowness) {
            this.slowness = slowness;
            return this;
        }

        /**
         * Sets the maximum duration of an ejection. A shorter duration makes the balancer forget failures sooner, so
         * more calls go to instances that are still failing. Default: 75 seconds. Under steady traffic of 5 or more
         * calls per second per instance, an ejection lasts at most 24 seconds.
         *
         * @throws IllegalArgumentException if {@code time} is not positive
         */
        public Builder maxEjection(Duration time) {
            this.maxEjection = PolicyChecks.requirePositive("maxEjection", time);
            return this;
        }

        /**
         * Sets the maximum fraction of instances that may be ejected at the same time. The limit always allows at least
         * one ejection. The best instance is never ejected. If the limit prevents an ejection, the failing instance
         * keeps about 1% of its normal traffic. Default: 1 (100%).
         *
         * @throws IllegalArgumentException if {@code share} is not between 0 and 1
         */
        public Builder maxEjected(double share) {
            this.maxEjected = PolicyChecks.requireShare("maxEjected", share);
            return this;
        }

        /** Creates the outlier detection settings. */
        public OutlierDetection build() {
            return new OutlierDetection(enabled, slowness, maxEjection, maxEjected);
        }
    }
}
