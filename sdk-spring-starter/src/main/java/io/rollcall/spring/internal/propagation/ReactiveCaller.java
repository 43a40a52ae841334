package io.rollcall.spring.internal.propagation;

import io.micrometer.observation.Observation;
import io.rollcall.call.Deadline;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Provides the observation, deadline and propagated headers for a reactive call. The values come from the reactive
 * context. If a blocking application subscribes, the values come from the current thread instead.
 */
public final class ReactiveCaller {
    /** The key of the deadline in reactive contexts and in Micrometer Context Propagation. */
    public static final String DEADLINE = "rollcall.deadline";

    /** The context key of the current observation. The value equals {@code ObservationThreadLocalAccessor.KEY}. */
    private static final String OBSERVATION = "micrometer.observation";

    private ReactiveCaller() {}

    public static PropagatedHeaders headers(ContextView context) {
        return context.<PropagatedHeaders>getOrEmpty(PropagatedHeaders.KEY).orElseGet(PropagatedHeaders::current);
    }

    /** Returns the deadline of the incoming request. */
    public static Deadline deadline(ContextView context) {
        return context.<Deadline>getOrEmpty(DEADLINE).orElseGet(Deadline::current);
    }

    /** Returns {@code context} with the caller's deadline, for a call that may start later or on another thread. */
    public static ContextView captureDeadline(ContextView context) {
        return Context.of(context).put(DEADLINE, deadline(context)).readOnly();
    }

    /**
     * Binds the observation, deadline and headers in {@code context} to the current thread until the scope is closed.
     */
    public static PropagatedHeaders.Scope open(ContextView context) {
        Observation.Scope observation = context.<Observation>getOrEmpty(OBSERVATION)
                .map(Observation::openScope)
                .orElse(Observation.Scope.NOOP);
        Deadline.Scope deadline =
                context.<Deadline>getOrEmpty(DEADLINE).map(Deadline::open).orElse(() -> {});
        PropagatedHeaders.Scope headers = context.<PropagatedHeaders>getOrEmpty(PropagatedHeaders.KEY)
                .map(PropagatedHeaders::open)
                .orElse(() -> {});
        return () -> {
            headers.close();
            deadline.close();
            observation.close();
        };
    }
}
