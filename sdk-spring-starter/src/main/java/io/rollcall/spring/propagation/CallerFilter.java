package io.rollcall.spring.propagation;

import io.rollcall.call.Deadline;
import io.rollcall.spring.internal.propagation.CallerContext;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import io.rollcall.spring.internal.propagation.RequestEnd;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Binds the deadline and the propagated headers of a request to the current thread during each dispatch. If the
 * deadline has already passed, the filter rejects the request with status 504. This class is thread-safe.
 */
final class CallerFilter extends OncePerRequestFilter {
    private static final String ATTRIBUTE = Deadline.class.getName();

    private final Supplier<Settings> settings;

    /**
     * The headers that the filter reads.
     *
     * @param deadlineHeader the name of the deadline header, or null to ignore deadlines
     */
    record Settings(@Nullable String deadlineHeader, PropagatedNames names) {}

    /** Creates a filter that obtains its settings on the first request. */
    CallerFilter(Supplier<Settings> settings) {
        this.settings = SingletonSupplier.of(settings);
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Deadline storedDeadline = (Deadline) request.getAttribute(ATTRIBUTE);
        String deadlineHeader = settings.get().deadlineHeader();
        String header = deadlineHeader == null ? null : request.getHeader(deadlineHeader);
        Deadline deadline = storedDeadline != null ? storedDeadline : Deadline.fromHeader(header);
        if (storedDeadline == null && deadline.isExpired()) {
            response.setStatus(HttpServletResponse.SC_GATEWAY_TIMEOUT);
            return;
        }
        request.setAttribute(ATTRIBUTE, deadline);
        PropagatedHeaders headers = settings.get().names().of(name -> Collections.list(request.getHeaders(name)));
        request.setAttribute(CallerContext.ATTRIBUTE, new CallerContext(Thread.currentThread(), deadline, headers));
        try (Deadline.Scope deadlineScope = deadline.open();
                PropagatedHeaders.Scope headersScope = headers.open()) {
            if (storedDeadline == null && deadline != Deadline.none()) {
                deadline.disableWhen(() -> isCommittedWithoutError(response));
                RequestEnd.serve(
                        request,
                        response,
                        chain,
                        status -> deadline.responseCompleted(status >= HttpServletResponse.SC_INTERNAL_SERVER_ERROR));
            } else {
                chain.doFilter(request, response);
            }
        }
    }

    private static boolean isCommittedWithoutError(HttpServletResponse response) {
        try {
            return response.isCommitted() && response.getStatus() < HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
        } catch (IllegalStateException e) { // A background task can ask just as the request completes.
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
