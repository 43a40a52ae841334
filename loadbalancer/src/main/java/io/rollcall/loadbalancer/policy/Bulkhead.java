package io.rollcall.loadbalancer.policy;

import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent calls to one service, so that a slow service cannot use up all threads. Calls above the limit
 * wait in a FIFO queue until they can start or until they time out. If the queue is full, a call is rejected
 * immediately. The pattern is from Michael Nygard's <em>Release It!</em>
 *
 * <pre>{@code
 * ServicePolicy.builder().bulkhead(Bulkhead.defaults().withMaxConcurrentCalls(50).withMaxQueuedCalls(100))
 * }</pre>
 *
 * <p>This record is immutable and thread-safe. Start from {@link #defaults()}, because the constructor may change.
 *
 * @param maxConcurrentCalls the maximum number of running calls, or null for the default
 * @param maxQueuedCalls the maximum number of waiting calls, or null for the default
 * @since 0.1
 */
public record Bulkhead(
        @Nullable Integer maxConcurrentCalls, @Nullable Integer maxQueuedCalls) {
    private static final Bulkhead DEFAULTS = new Bulkhead(null, null);

    /**
     * Returns the default bulkhead, which limits only asynchronous calls that occupy one of Rollcall's threads. Each
     * service may have 1,024 such calls. On JDK 24 and later, {@code sendAsync} has a separate limit of 16,384 calls if
     * the service has no attempt timeout. A call is rejected only if 10,000 calls are waiting and the queue has not
     * advanced for a minute.
     */
    public static Bulkhead defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy that limits the number of running calls. The limit is shared by all HTTP clients and includes
     * blocking calls. A blocking call that is nested in another call to the same service uses the outer call's permit.
     *
     * @throws IllegalArgumentException if {@code calls} is less than 1
     */
    public Bulkhead withMaxConcurrentCalls(int calls) {
        return new Bulkhead(PolicyChecks.atLeast("maxConcurrentCalls", calls, 1), maxQueuedCalls);
    }

    /**
     * Returns a copy that rejects a call if this many calls are already waiting. With 0, no call waits.
     *
     * @throws IllegalArgumentException if {@code calls} is negative
     */
    public Bulkhead withMaxQueuedCalls(int calls) {
        return new Bulkhead(maxConcurrentCalls, PolicyChecks.atLeast("maxQueuedCalls", calls, 0));
    }
}
