package io.rollcall.spring.internal.propagation;

import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Finds the {@link CallerContext} of a servlet request. OpenFeign's circuit breaker runs a call on another thread, and
 * passes only Spring's request attributes to that thread.
 */
public final class ServletCaller {
    private ServletCaller() {}

    /** Opens the context of the active request, if there is one. See {@link CallerContext#open}. */
    public static PropagatedHeaders.Scope open() {
        CallerContext caller = ofActiveRequest();
        return caller == null ? () -> {} : caller.open();
    }

    private static @Nullable CallerContext ofActiveRequest() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        try {
            return request != null
                            && request.getAttribute(CallerContext.ATTRIBUTE, RequestAttributes.SCOPE_REQUEST)
                                    instanceof CallerContext caller
                    ? caller
                    : null;
        } catch (IllegalStateException e) { // A background task can outlive its request.
            return null;
        }
    }
}
