package io.rollcall.spring.propagation;

import io.rollcall.call.Deadline;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import io.rollcall.spring.internal.propagation.RequestEnd;
import io.rollcall.spring.internal.propagation.ServletCaller;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import org.jspecify.annotations.Nullable;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Binds the deadline and the propagated headers of a request to the current thread during each dispatch. If the
 * deadline has already passed, the filter rejects the request with status 504. This class is thread-safe.
 */
final class CallerFilter extends OncePerRequestFilter {
    private static final String ATTRIBUTE = Deadline.class.getName();

    private final @Nullable String deadline;
    private final PropagatedNames names;

    /**
     * Creates the filter.
     *
     * @param deadline the name of the deadline header, or null to ignore deadlines
     */
    CallerFilter(@Nullable String deadline, PropagatedNames names) {
        this.deadline = deadline;
        this.names = names;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Deadline known = (Deadline) request.getAttribute(ATTRIBUTE);
        String header = deadline == null ? null : request.getHeader(deadline);
        Deadline left = known != null ? known : Deadline.fromHeader(header);
        if (known == null && left.isExpired()) {
            response.setStatus(HttpServletResponse.SC_GATEWAY_TIMEOUT);
            return;
        }
        request.setAttribute(ATTRIBUTE, left);
        PropagatedHeaders headers = names.of(name -> Collections.list(request.getHeaders(name)));
        request.setAttribute(ServletCaller.ATTRIBUTE, new ServletCaller(Thread.currentThread(), left, headers));
        try (Deadline.Scope scope = left.open();
                PropagatedHeaders.Scope propagated = headers.open()) {
            if (known == null && left != Deadline.none()) {
                left.disableWhen(() -> isCommittedWithoutError(response));
                RequestEnd.serve(
                        request,
                        response,
                        chain,
                        status -> left.responseCompleted(status >= HttpServletResponse.SC_INTERNAL_SERVER_ERROR));
            } else {
                chain.doFilter(request, response);
            }
        }
    }

    private static boolean isCommittedWithoutError(HttpServletResponse response) {
        try {
            return response.isCommitted() && response.getStatus() < HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
        } catch (IllegalStateException recycled) { // A background task can ask just as the request completes.
            return false;
        }
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected boolean shouldNotFilterErrorDispatch() {
        return false;
    }
}
