package io.rollcall.spring.internal.propagation;

import io.rollcall.call.Deadline;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * The deadline and the propagated headers of a servlet request, stored as a request attribute. OpenFeign's circuit
 * breaker runs a call on another thread, and passes only Spring's request attributes to that thread. This record is
 * immutable.
 *
 * @param thread the thread that runs the current dispatch of the request
 */
public record ServletCaller(Thread thread, Deadline deadline, PropagatedHeaders headers) {
    public static final String ATTRIBUTE = ServletCaller.class.getName();

    /**
     * Binds the deadline and the headers of the active request to the current thread. Values that the thread already
     * has take precedence. Nothing changes on the request's own thread, where the application may have removed the
     * deadline on purpose.
     */
    public static PropagatedHeaders.Scope open() {
        ServletCaller caller = ofActiveRequest();
        if (caller == null || caller.thread == Thread.currentThread()) {
            return () -> {};
        }
        Deadline threadDeadline = Deadline.current();
        PropagatedHeaders threadHeaders = PropagatedHeaders.current();
        Deadline.Scope deadline = (threadDeadline == Deadline.none() ? caller.deadline : threadDeadline).open();
        PropagatedHeaders.Scope headers = (threadHeaders.values().isEmpty() ? caller.headers : threadHeaders).open();
        return () -> {
            headers.close();
            deadline.close();
        };
    }

    private static @Nullable ServletCaller ofActiveRequest() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        try {
            return request != null
                            && request.getAttribute(ATTRIBUTE, RequestAttributes.SCOPE_REQUEST)
                                    instanceof ServletCaller caller
                    ? caller
                    : null;
        } catch (IllegalStateException e) { // A background task can outlive its request.
            return null;
        }
    }
}
