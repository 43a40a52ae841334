package io.rollcall.loadbalancer.policy;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * How often a call is retried on another instance. The budget limits the retries of all calls to the service to a share
 * of these calls, or to a few per second if that is more, so that retries never multiply the load of a struggling
 * service. The client only retries a request if that is safe.
 *
 * <pre>{@code
 * ServicePolicy.builder().retry(r -> r.attempts(3).budget(0.2))
 * }</pre>
 *
 * <p>Immutable and threadsafe. Create it with {@link #builder}, which stays compatible with later versions; the
 * constructor does not.
 *
 * @param attempts the maximum number of attempts per call, including the first
 * @param budget retries as a share of calls
 * @param minPerSecond retries per second that are always allowed
 * @param statuses the statuses after which a call is retried. Unmodifiable
 * @param onTimeout whether a repeatable request is retried after a timeout
 * @param backoffBase the backoff before the first retry after a status; it doubles with each further retry
 * @param backoffMax the longest backoff before a retry after a status
 * @param maxRetryAfter the longest {@code Retry-After} to wait for
 * @since 0.1
 */
public record RetryPolicy(
        int attempts,
        double budget,
        int minPerSecond,
        Set<Integer> statuses,
        boolean onTimeout,
        Duration backoffBase,
        Duration backoffMax,
        Duration maxRetryAfter) {
    private static final RetryPolicy DEFAULTS = builder().build();
    private static final RetryPolicy OFF = builder().attempts(1).build();

    /** Copies the statuses. */
    public RetryPolicy {
        statuses = Collections.unmodifiableSet(new TreeSet<>(statuses));
    }

    /** The defaults documented at {@link Builder}. */
    public static RetryPolicy defaults() {
        return DEFAULTS;
    }

    /** One attempt per call. */
    public static RetryPolicy off() {
        return OFF;
    }

    /** Starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that starts from these values. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Whether calls are retried at all. */
    public boolean isOn() {
        return attempts > 1;
    }

    /**
     * Builds a {@link RetryPolicy}. Not threadsafe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private int attempts = 3;
        private double budget = 0.2;
        private int minPerSecond = 10;
        private Set<Integer> statuses = Set.of(429, 502, 503, 504);
        private boolean onTimeout = true;
        private Duration backoffBase = Duration.ofMillis(25);
        private Duration backoffMax = Duration.ofMillis(250);
        private Duration maxRetryAfter = Duration.ofSeconds(1);

        private Builder() {}

        private Builder(RetryPolicy from) {
            this.attempts = from.attempts;
            this.budget = from.budget;
            this.minPerSecond = from.minPerSecond;
            this.statuses = from.statuses;
            this.onTimeout = from.onTimeout;
            this.backoffBase = from.backoffBase;
            this.backoffMax = from.backoffMax;
            this.maxRetryAfter = from.maxRetryAfter;
        }

        /**
         * The maximum number of attempts per call, including the first. Default: 3; 1 means no retry. An attempt with a
         * refused connection does not count while another instance may accept the call.
         */
        public Builder attempts(int attempts) {
            this.attempts = PolicyChecks.atLeast("attempts", attempts, 1);
            return this;
        }

        /** Retries as a share of calls, 0 to 1. Default: 0.2. Retries after failed connections are free. */
        public Builder budget(double share) {
            this.budget = PolicyChecks.share("budget", share);
            return this;
        }

        /** Retries per second that are always allowed. Default: 10. */
        public Builder minPerSecond(int retries) {
            this.minPerSecond = PolicyChecks.atLeast("minPerSecond", retries, 0);
            return this;
        }

        /**
         * The statuses after which a repeatable request is retried. Default: 429, 502, 503 and 504; without any, every
         * response is final.
         *
         * @throws IllegalArgumentException if one is not 400 to 599
         */
        public Builder onStatus(int... statuses) {
            Set<Integer> wanted = new TreeSet<>();
            for (int status : statuses) {
                if (status < 400 || status > 599) {
                    throw new IllegalArgumentException("onStatus: " + status + " (expected: 400 to 599)");
                }
                wanted.add(status);
            }
            this.statuses = wanted;
            return this;
        }

        /** Whether a repeatable request is retried after a timeout. Default: yes. */
        public Builder onTimeout(boolean retry) {
            this.onTimeout = retry;
            return this;
        }

        /**
         * The backoff before a retry after a status: {@code base}, doubled with each further retry up to {@code max},
         * with a random factor of 0.5 to 1. Default: 25 ms, 250 ms. After failed connections there is no backoff.
         *
         * @throws IllegalArgumentException if {@code base} is not positive or {@code max} is below it
         */
        public Builder backoff(Duration base, Duration max) {
            PolicyChecks.positive("base", base);
            PolicyChecks.ordered("base", base, "max", max);
            this.backoffBase = base;
            this.backoffMax = max;
            return this;
        }

        /**
         * The longest {@code Retry-After} to wait for if there is no other instance; zero to never wait. Default: 1 s.
         *
         * @throws IllegalArgumentException if it is negative
         */
        public Builder maxRetryAfter(Duration longest) {
            this.maxRetryAfter = PolicyChecks.notNegative("maxRetryAfter", longest);
            return this;
        }

        /** The policy. */
        public RetryPolicy build() {
            return new RetryPolicy(
                    attempts, budget, minPerSecond, statuses, onTimeout, backoffBase, backoffMax, maxRetryAfter);
        }
    }
}
