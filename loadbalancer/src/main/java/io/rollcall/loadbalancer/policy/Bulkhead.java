package io.rollcall.loadbalancer.policy;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent calls to one service, so that a slow service cannot use up all threads. Calls above the limit
 * wait in a FIFO queue until they can start or until they time out. If the queue is full, a call is rejected
 * immediately. The pattern is from Michael Nygard's <em>Release It!</em>
 *
 * <pre>{@code
 * ServicePolicy.builder().bulkhead(b -> b.maxConcurrentCalls(50).maxQueuedCalls(0))
 * }</pre>
 *
 * <p>This class is immutable and thread-safe.
 *
 * <ul>
 *   <li>A call holds its permit until the response headers arrive. {@code sendAsync} holds it until the body is read or
 *       its subscriber has no demand, and {@code enqueue} until the callback returns. Do not wait in a callback for
 *       another asynchronous call to the same service.
 *   <li>A nested blocking call to the same service uses the outer call's permit. Blocking calls on the common pool can
 *       exceed the limit, so use a dedicated executor.
 *   <li>Without {@code maxQueuedCalls}, a call is rejected only if 10,000 calls wait and none has started for a minute.
 *       A long queue delays asynchronous calls to other services.
 *   <li>With a base client, asynchronous calls share 4,096 threads, of which each service can always use 8. On virtual
 *       threads, {@code sendAsync} has a default limit of 16,384.
 *   <li>External hosts share one bulkhead with the default limits. So do OkHttp's WebSockets, and all services if the
 *       balanced client has its own event listener. An OkHttp dispatcher with limits of at least 1,024 replaces the
 *       defaults.
 * </ul>
 *
 * @since 0.1
 */
public final class Bulkhead {
    private static final Bulkhead DEFAULTS = new Bulkhead(null, null);

    private final @Nullable Integer maxConcurrentCalls;
    private final @Nullable Integer maxQueuedCalls;

    private Bulkhead(@Nullable Integer maxConcurrentCalls, @Nullable Integer maxQueuedCalls) {
        this.maxConcurrentCalls = maxConcurrentCalls;
        this.maxQueuedCalls = maxQueuedCalls;
    }

    /**
     * Returns the default bulkhead, which limits only asynchronous calls that occupy one of Rollcall's threads. Each
     * service may have 1,024 such calls. {@code sendAsync} has a separate limit of 16,384 calls if the service has no
     * attempt timeout. A call is rejected only if 10,000 calls are waiting and the queue has not advanced for a minute.
     */
    public static Bulkhead defaults() {
        return DEFAULTS;
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.maxConcurrentCalls = maxConcurrentCalls;
        builder.maxQueuedCalls = maxQueuedCalls;
        return builder;
    }

    /** Returns the maximum number of running calls, or null for the default. */
    public @Nullable Integer maxConcurrentCalls() {
        return maxConcurrentCalls;
    }

    /** Returns the maximum number of waiting calls, or null for the default. */
    public @Nullable Integer maxQueuedCalls() {
        return maxQueuedCalls;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bulkhead that
                && Objects.equals(maxConcurrentCalls, that.maxConcurrentCalls)
                && Objects.equals(maxQueuedCalls, that.maxQueuedCalls);
    }

    @Override
    public int hashCode() {
        return Objects.hash(maxConcurrentCalls, maxQueuedCalls);
    }

    @Override
    public String toString() {
        return "Bulkhead[maxConcurrentCalls=" + maxConcurrentCalls + ", maxQueuedCalls=" + maxQueuedCalls + "]";
    }

    /**
     * A builder for {@link Bulkhead}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private @Nullable Integer maxConcurrentCalls;
        private @Nullable Integer maxQueuedCalls;

        private Builder() {}

        /**
         * Sets the maximum number of running calls. The limit is shared by all HTTP clients and includes blocking
         * calls. A blocking call that is nested in another call to the same service uses the outer call's permit.
         * {@link Bulkhead#defaults()} describes the default.
         *
         * @throws IllegalArgumentException if {@code calls} is less than 1
         */
        public Builder maxConcurrentCalls(int calls) {
            this.maxConcurrentCalls = PolicyChecks.requireAtLeast("maxConcurrentCalls", calls, 1);
            return this;
        }

        /**
         * Sets how many calls may wait. Further calls are rejected. With 0, no call waits. {@link Bulkhead#defaults()}
         * describes the default.
         *
         * @throws IllegalArgumentException if {@code calls} is negative
         */
        public Builder maxQueuedCalls(int calls) {
            this.maxQueuedCalls = PolicyChecks.requireAtLeast("maxQueuedCalls", calls, 0);
            return this;
        }

        /** Creates the bulkhead settings. */
        public Bulkhead build() {
            return new Bulkhead(maxConcurrentCalls, maxQueuedCalls);
        }
    }
}
