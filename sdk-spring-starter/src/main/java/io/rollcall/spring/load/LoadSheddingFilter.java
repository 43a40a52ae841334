package io.rollcall.spring.load;

import io.rollcall.server.LoadShedder.Admitted;
import io.rollcall.spring.internal.propagation.RequestEnd;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import org.springframework.web.filter.OncePerRequestFilter;

/** Rejects servlet requests above the concurrency limit with an empty 503 response. This class is thread-safe. */
final class LoadSheddingFilter extends OncePerRequestFilter {
    private final ShedderGate gate;

    LoadSheddingFilter(ShedderGate gate) {
        this.gate = gate;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Optional<Admitted> admitted = gate.admit(path(request), request::getHeader, response::setHeader);
        if (admitted.isPresent()) {
            RequestEnd.serve(request, response, chain, admitted.get()::end);
        } else {
            response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        }
    }

    /**
     * Returns the path as normalized by the container. The raw URL could look like an exempt path but resolve to a
     * different path.
     */
    private static String path(HttpServletRequest request) {
        String rest = request.getPathInfo();
        return rest == null ? request.getServletPath() : request.getServletPath() + rest;
    }
}
