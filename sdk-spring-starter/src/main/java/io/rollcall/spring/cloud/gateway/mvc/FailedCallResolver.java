package io.rollcall.spring.cloud.gateway.mvc;

import io.rollcall.internal.failure.ConnectErrors;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.client.RestClientException;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.handler.HandlerExceptionResolverComposite;

/**
 * Passes the status of a failed call to the application's exception handlers. Gateway's filters need the HTTP client's
 * exception type, so the status is only a cause. A handler for all exceptions would ignore that cause, and respond with
 * 500. This class is thread-safe.
 */
class FailedCallResolver implements HandlerExceptionResolver, Ordered {
    private final ObjectProvider<HandlerExceptionResolver> resolvers;

    FailedCallResolver(ObjectProvider<HandlerExceptionResolver> resolvers) {
        this.resolvers = resolvers;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception error) {
        if (!(error instanceof RestClientException)) {
            return null;
        }
        HandlerExceptionResolverComposite delegate = new HandlerExceptionResolverComposite();
        delegate.setExceptionResolvers(resolvers.orderedStream().toList());
        return ConnectErrors.causes(error)
                .filter(ResponseStatusException.class::isInstance)
                .findFirst()
                .map(cause -> delegate.resolveException(request, response, handler, (Exception) cause))
                .orElse(null);
    }
}
