package io.rollcall.spring.internal.propagation;

import io.rollcall.call.Deadline;

/**
 * The deadline and the propagated headers of a thread whose call a circuit breaker may run on another thread. This
 * record is immutable.
 */
public record CallerContext(Thread thread, Deadline deadline, PropagatedHeaders headers) {
    /** The name of the request attribute that holds the context. */
    public static final String ATTRIBUTE = CallerContext.class.getName();

    /** Returns the context of the current thread. */
    public static CallerContext capture() {
        return new CallerContext(Thread.currentThread(), Deadline.current(), PropagatedHeaders.current());
    }

    /**
     * Binds the deadline and the headers to the current thread. Values that the thread already has take precedence.
     * Nothing changes on the caller's own thread, where the application may have removed the deadline on purpose.
     */
    public PropagatedHeaders.Scope open() {
        if (thread == Thread.currentThread()) {
            return () -> {};
        }
        Deadline threadDeadline = Deadline.current();
        PropagatedHeaders threadHeaders = PropagatedHeaders.current();
        Deadline.Scope deadlineScope = (threadDeadline == Deadline.none() ? deadline : threadDeadline).open();
        PropagatedHeaders.Scope headersScope = (threadHeaders.values().isEmpty() ? headers : threadHeaders).open();
        return () -> {
            headersScope.close();
            deadlineScope.close();
        };
    }
}
