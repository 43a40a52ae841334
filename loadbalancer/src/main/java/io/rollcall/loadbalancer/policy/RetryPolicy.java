package io.rollcall.loadbalancer.policy;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Configures how failed calls are retried on another instance. A retry budget limits retries to a fraction of all calls
 * to the service, so that retries cannot multiply the load on a struggling service. A few retries per second are always
 * allowed. The client retries a request only if a retry is safe.
 *
 * <pre>{@code
 * ServicePolicy.builder().retry(r -> r.attempts(3).budget(0.2))
 * }</pre>
 *
 * <p>This record is immutable and thread-safe. Use {@link #builder}, because the constructor may change between
 * versions.
 *
 * @param attempts the maximum number of attempts per call, including the first
 * @param budget the maximum ratio of retries to calls
 * @param minPerSecond the number of retries per second that are allowed regardless of the budget
 * @param statuses an unmodifiable set of the HTTP status codes that trigger a retry
 * @param onTimeout whether a retryable request is retried after a timeout
 * @param nonIdempotentOnTooManyRequests whether a non-idempotent request is retried after any 429 response
 * @param backoffBase the initial backoff after a retryable status code, which doubles with each retry
 * @param backoffMax the maximum backoff after a retryable status code
 * @param maxRetryAfter the longest {@code Retry-After} delay that the client waits for
 * @since 0.1
 */
public record RetryPolicy(
        int attempts,
        double budget,
        int minPerSecond,
        Set<Integer> statuses,
        boolean onTimeout,
        boolean nonIdempotentOnTooManyRequests,
        Duration backoffBase,
        Duration backoffMax,
        Duration maxRetryAfter) {
    private static final RetryPolicy DEFAULTS = builder().build();
    private static final RetryPolicy OFF = builder().attempts(1).build();

    /** Creates a policy with an unmodifiable copy of {@code statuses}. */
    public RetryPolicy {
        statuses = Collections.unmodifiableSet(new TreeSet<>(statuses));
    }

    /** Returns the default policy, which is documented in {@link Builder}. */
    public static RetryPolicy defaults() {
        return DEFAULTS;
    }

    /** Returns a policy that disables retries. */
    public static RetryPolicy off() {
        return OFF;
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with this policy's values. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns whether retries are enabled. */
    public boolean isOn() {
        return attempts > 1;
    }

    /**
     * A builder for {@link RetryPolicy}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private int attempts = 3;
        private double budget = 0.2;
        private int minPerSecond = 10;
        private Set<Integer> statuses = Set.of(429, 502, 503, 504);
        private boolean onTimeout = true;
        private boolean nonIdempotentOnTooManyRequests;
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
            this.nonIdempotentOnTooManyRequests = from.nonIdempotentOnTooManyRequests;
            this.backoffBase = from.backoffBase;
            this.backoffMax = from.backoffMax;
            this.maxRetryAfter = from.maxRetryAfter;
        }

        /**
         * Sets the maximum number of attempts per call, including the first. A value of 1 disables retries. A refused
         * connection does not count as an attempt if another instance is available. Default: 3.
         */
        public Builder attempts(int attempts) {
            this.attempts = PolicyChecks.atLeast("attempts", attempts, 1);
            return this;
        }

        /**
         * Sets the maximum ratio of retries to calls, from 0 to 1. Retries after connection failures do not count
         * against the budget. Default: 0.2.
         */
        public Builder budget(double share) {
            this.budget = PolicyChecks.share("budget", share);
            return this;
        }

        /** Sets the number of retries per second that are allowed regardless of the budget. Default: 10. */
        public Builder minPerSecond(int retries) {
            this.minPerSecond = PolicyChecks.atLeast("minPerSecond", retries, 0);
            return this;
        }

        /**
         * Sets the HTTP status codes that trigger a retry of a retryable request. With an empty list, no status code
         * triggers a retry. Default: 429, 502, 503 and 504.
         *
         * @throws IllegalArgumentException if a status code is not between 400 and 599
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

        /** Sets whether a retryable request is retried after a timeout. Default: true. */
        public Builder onTimeout(boolean retry) {
            this.onTimeout = retry;
            return this;
        }

        /**
         * Sets whether a non-idempotent request, such as a POST, is retried after any 429 response. By default, such a
         * retry requires the response header {@code X-Rollcall-Refused}, because a service may pass on the 429 of a
         * dependency after it has processed the request. Enable this setting only for a service that sends 429 before
         * it does any work. Default: false.
         */
        public Builder nonIdempotentOnTooManyRequests(boolean retry) {
            this.nonIdempotentOnTooManyRequests = retry;
            return this;
        }

        /**
         * Sets the backoff after a retryable status code. The backoff starts at {@code base} and doubles with each
         * retry, up to {@code max}. Each delay is multiplied by a random factor from 0.5 to 1. Connection failures are
         * retried without backoff. Default: 25 ms to 250 ms.
         *
         * @throws IllegalArgumentException if {@code base} is not positive, or {@code max} is less than {@code base}
         */
        public Builder backoff(Duration base, Duration max) {
            PolicyChecks.positive("base", base);
            PolicyChecks.ordered("base", base, "max", max);
            this.backoffBase = base;
            this.backoffMax = max;
            return this;
        }

        /**
         * Sets the longest {@code Retry-After} delay that the client waits for. The client waits only if no other
         * instance is available. With zero, the client never waits. Default: 1 second.
         *
         * @throws IllegalArgumentException if {@code longest} is negative
         */
        public Builder maxRetryAfter(Duration longest) {
            this.maxRetryAfter = PolicyChecks.notNegative("maxRetryAfter", longest);
            return this;
        }

        /** Creates the retry policy. */
        public RetryPolicy build() {
            return new RetryPolicy(
                    attempts,
                    budget,
                    minPerSecond,
                    statuses,
                    onTimeout,
                    nonIdempotentOnTooManyRequests,
                    backoffBase,
                    backoffMax,
                    maxRetryAfter);
        }
    }
}
