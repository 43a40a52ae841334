package io.rollcall.loadbalancer.policy;

import java.time.Duration;

/**
 * Whether instances that do worse than their peers get fewer calls. Each instance has a health score for failing, for
 * being slow, and for rejecting every request. The scores scale its share, and an instance that keeps failing is
 * ejected. The best instance always keeps its full share, and calls go back to the others if it is overloaded. An
 * instance that refuses connections gets no calls until a connection can be made; the limits here do not apply to it.
 *
 * <p>It is on by default and needs no tuning. Turn it {@link #off()} if another layer, such as a mesh, already ejects
 * instances. Immutable and threadsafe. Create it with {@link #builder}, which stays compatible with later versions; the
 * constructor does not.
 *
 * @param isOn whether instances are judged at all
 * @param slowness whether slow instances get fewer calls, under strategies that balance load
 * @param maxEjection the longest ejection
 * @param maxEjected the share of instances that may be ejected at once
 * @since 0.1
 */
public record OutlierDetection(boolean isOn, boolean slowness, Duration maxEjection, double maxEjected) {
    private static final OutlierDetection DEFAULTS = builder().build();
    private static final OutlierDetection OFF = builder().enabled(false).build();

    /** Returns the defaults documented at {@link Builder}. */
    public static OutlierDetection defaults() {
        return DEFAULTS;
    }

    /** Returns settings with which all instances keep their share, however they respond. */
    public static OutlierDetection off() {
        return OFF;
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts from these values. */
    public Builder toBuilder() {
        return builder()
                .enabled(isOn)
                .slowness(slowness)
                .maxEjection(maxEjection)
                .maxEjected(maxEjected);
    }

    /**
     * Builds an {@link OutlierDetection}. Not threadsafe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private boolean enabled = true;
        private boolean slowness = true;
        private Duration maxEjection = Duration.ofSeconds(75);
        private double maxEjected = 1;

        private Builder() {}

        /** Sets whether instances are judged at all. Default: true. */
        public Builder enabled(boolean enabled) {
            this.enabled = enabled;
            return this;
        }

        /** Sets whether slow instances get fewer calls, under strategies that balance load. Default: true. */
        public Builder slowness(boolean slowness) {
            this.slowness = slowness;
            return this;
        }

        /**
         * Sets the longest ejection. A shorter one makes all scores decay faster, so that more calls go to instances
         * that still fail. Default: 75 s; with 5 or more calls per second and instance, ejections end within 24 s.
         *
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder maxEjection(Duration time) {
            this.maxEjection = PolicyChecks.positive("maxEjection", time);
            return this;
        }

        /**
         * Sets the share of instances that may be ejected at once. One instance may always be ejected, and the best one
         * never is. Failing instances beyond the limit keep about 1% of their share. Default: 1.
         *
         * @throws IllegalArgumentException if it is not between 0 and 1
         */
        public Builder maxEjected(double share) {
            this.maxEjected = PolicyChecks.share("maxEjected", share);
            return this;
        }

        /** Returns the outlier detection. */
        public OutlierDetection build() {
            return new OutlierDetection(enabled, slowness, maxEjection, maxEjected);
        }
    }
}
