package io.rollcall.spring.cloud.gateway.mvc;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Tracks the body of each gateway request, and completes the load-balanced call after the response has been written.
 */
final class MvcGatewayFilter extends OncePerRequestFilter {

    /** Returns false, because a route can also match the error page. */
    @Override
    protected boolean shouldNotFilterErrorDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        MvcGatewayRequest gatewayRequest = new MvcGatewayRequest(request, response);
        try {
            chain.doFilter(gatewayRequest, response);
            gatewayRequest.requireCompleteResponse();
        } finally {
            gatewayRequest.onComplete();
        }
    }
}
