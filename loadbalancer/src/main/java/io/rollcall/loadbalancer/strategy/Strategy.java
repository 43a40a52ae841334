package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * A way to pick one of several instances. {@link #compile(Candidates)} runs once per change of the candidates and does
 * all the work that can be done in advance; the {@link Picker} that it returns runs once per call. Write your own if
 * none of the {@link Strategies} fits.
 *
 * <p>A strategy is one class. As a record it is equal to another with the same options, and so are the policies that
 * use it:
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
 * <p>A strategy is stateless: one object may serve many services, as the policy's default does, and is compiled for
 * several pools of each. State of an instance, such as a latency, goes into {@link Candidate#memory}, which is read
 * once in {@code compile} and not per pick. State of a pool, such as a position, goes into {@link Candidates#keep}.
 * Both are dropped with the instance or pool. Implementations are threadsafe.
 *
 * <p>A strategy is found by its {@link #name()} through {@link java.util.ServiceLoader}, or passed as an object. To be
 * found, the class is listed in {@code META-INF/services/io.rollcall.loadbalancer.strategy.Strategy}, or in its
 * module's {@code provides}.
 *
 * @since 0.1
 */
public interface Strategy {

    /** The name that configuration uses: lower case words with hyphens. */
    String name();

    /**
     * Prepares picks among {@code candidates}.
     *
     * <p>A strategy that decorates another passes it {@code candidates}, or a view of them that returns the same
     * {@link Candidate} objects.
     *
     * @param candidates at least one, all eligible, weights above 0
     * @return a picker that is threadsafe, takes no lock, makes no garbage and returns nothing but these candidates
     */
    Picker compile(Candidates candidates);

    /** Returns whether this strategy balances load. If so, slow instances get less weight. The default is false. */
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

    /** Whether {@link #finished} is called: then the clock is read twice per call. The default is false. */
    default boolean timed() {
        return false;
    }

    /**
     * Records the outcome of a call, if this strategy is {@link #timed()}. Runs on the caller's thread. The default
     * does nothing.
     */
    default void finished(FinishedCall call) {}

    /**
     * Runs periodically, at least once a second while there is traffic, for each candidate. The default does nothing.
     */
    default void tick(Candidate candidate, long nowNanos) {}

    /**
     * Why this strategy cannot pick at the moment, and what picks instead; null if it can. For a strategy that depends
     * on something outside, such as a file: shown by explanations, listeners and metrics. Must be quick. The default is
     * null.
     */
    default @Nullable String failure() {
        return null;
    }

    /** The text about a candidate in explanations, such as {@code cost 3.1 ms}. The default shows calls in flight. */
    default String describe(Candidate candidate, RequestContext request) {
        return candidate.inFlight() + " in flight";
    }
}
