package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.Experimental;
import io.rollcall.model.RequestContext;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A strategy that wraps another strategy. The wrapper keeps its delegate's hash key, avoidance of slow instances,
 * statistics and order of retries.
 *
 * <pre>{@code
 * record Counted(Strategy delegate, LongAdder picks) implements DelegatingStrategy {
 *     public String name() {
 *         return "counted";
 *     }
 *
 *     public Picker wrap(Picker picker, Candidates candidates) {
 *         return request -> {
 *             picks.increment();
 *             return picker.pick(request);
 *         };
 *     }
 * }
 * }</pre>
 *
 * <p>If you override another method, also call {@code DelegatingStrategy.super}. Do not use {@link Candidate#memory},
 * because it holds only one object, which the delegate may need. Implementations must be thread-safe.
 *
 * <p>{@code explain()} also counts as a pick of the wrapper's picker, unless that picker overrides {@code peek}.
 *
 * @since 0.1
 */
@Experimental
public interface DelegatingStrategy extends Strategy {

    /** Returns the wrapped strategy, which must not change. */
    Strategy delegate();

    /**
     * Returns the picker for first attempts. Retries go to {@code picker}, unless the result implements
     * {@link Picker#pickOther}.
     *
     * @param picker the picker that the delegate has compiled for {@code candidates}
     */
    Picker wrap(Picker picker, Candidates candidates);

    /** Compiles the delegate once, and {@linkplain #wrap wraps} its picker. */
    @Override
    default Picker compile(Candidates candidates) {
        Picker delegatePicker = delegate().compile(candidates);
        Picker picker = Objects.requireNonNull(wrap(delegatePicker, candidates), "wrap returned null");
        return new Picker() {
            @Override
            public Candidate pick(RequestContext request) {
                return picker.pick(request);
            }

            @Override
            public Candidate peek(RequestContext request) {
                return picker.peek(request);
            }

            @Override
            public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
                Candidate alternative = picker.pickOther(request, tried);
                return alternative != null ? alternative : delegatePicker.pickOther(request, tried);
            }
        };
    }

    @Override
    default boolean balancesLoad() {
        return delegate().balancesLoad();
    }

    @Override
    default boolean hashesKeys() {
        return delegate().hashesKeys();
    }

    @Override
    default boolean timed() {
        return delegate().timed();
    }

    @Override
    default void finished(FinishedCall call) {
        delegate().finished(call);
    }

    @Override
    default void tick(Candidate candidate, long nowNanos) {
        delegate().tick(candidate, nowNanos);
    }

    @Override
    default @Nullable String failure() {
        return delegate().failure();
    }

    @Override
    default String describe(Candidate candidate, RequestContext request) {
        return delegate().describe(candidate, request);
    }
}
