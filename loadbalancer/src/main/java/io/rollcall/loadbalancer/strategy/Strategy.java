package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * A load balancing algorithm. {@link #compile(Candidates)} runs once whenever the candidates change, and should
 * precompute as much as possible. The returned {@link Picker} runs once per call. Implement this interface if none of
 * the built-in {@link Strategies} fits.
 *
 * <p>A record is a convenient implementation, because policies are compared with {@code equals}:
 *
 * <pre>{@code
 * public record Newest() implements Strategy {
 *     public String name() {
 *         return "newest";
 *     }
 *
 *     public Picker compile(Candidates candidates) {
 *         Candidate newest = candidates.max(comparing(c -> c.instance().registeredAt()));
 *         return request -> newest;
 *     }
 * }
 * }</pre>
 *
 * <p>A strategy must be stateless and thread-safe, because one object may serve many services and several pools of each
 * service. Store per-instance state, such as a latency, in {@link Candidate#memory}, and fetch it in {@code compile}
 * instead of on each pick. Store per-pool state, such as a position, in {@link Candidates#keep}. The balancer discards
 * the state together with its instance or pool.
 *
 * <p>You can pass a strategy to a policy as an object, or refer to it by {@link #name()}. For lookup by name, register
 * the class with {@link java.util.ServiceLoader}. List it in
 * {@code META-INF/services/io.rollcall.loadbalancer.strategy.Strategy}, or in a {@code provides} clause of its module.
 *
 * @since 0.1
 */
public interface Strategy {

    /** Returns the name of this strategy in configuration, as lowercase words separated by hyphens. */
    String name();

    /**
     * Creates a picker for {@code candidates}.
     *
     * <p>A strategy that wraps another strategy must pass on the same {@link Candidate} objects.
     *
     * @param candidates one or more eligible candidates, all with positive weights
     * @return a thread-safe picker that neither locks nor allocates, and returns only the given candidates
     */
    Picker compile(Candidates candidates);

    /**
     * Returns whether this strategy balances load. If true, slow instances get a lower weight. The default is false.
     */
    default boolean balancesLoad() {
        return false;
    }

    /**
     * Returns whether this strategy keeps equal keys on one instance. If so, health scores do not change weights until
     * an instance is ejected. The default is false.
     */
    default boolean hashesKeys() {
        return false;
    }

    /**
     * Returns whether the balancer measures latencies and calls {@link #finished}. Measuring reads the clock twice per
     * call. The default is false.
     */
    default boolean timed() {
        return false;
    }

    /**
     * Records the outcome of a call if {@link #timed()} returns true. This method runs on the thread that reports the
     * outcome. The default implementation does nothing.
     */
    default void finished(FinishedCall call) {}

    /**
     * Performs periodic work for one candidate. The balancer calls this method at least once per second while there is
     * traffic. The default implementation does nothing.
     */
    default void tick(Candidate candidate, long nowNanos) {}

    /**
     * Returns why this strategy currently cannot pick and which fallback it uses, or null if it works. Override this
     * method if the strategy depends on an external resource, such as a file. The result appears in explanations,
     * events and metrics. This method must return quickly. The default is null.
     */
    default @Nullable String failure() {
        return null;
    }

    /**
     * Describes a candidate for explanations, for example as {@code cost 3.1 ms}. The default implementation returns
     * the number of in-flight calls.
     */
    default String describe(Candidate candidate, RequestContext request) {
        return candidate.inFlight() + " in flight";
    }
}
