package io.rollcall.spring.propagation;

import io.rollcall.spring.internal.propagation.CallerContext;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.service.invoker.HttpExchangeAdapter;
import org.springframework.web.service.invoker.HttpExchangeAdapterDecorator;
import org.springframework.web.service.invoker.HttpRequestValues;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/**
 * Passes the caller's deadline and headers to the thread on which Spring Cloud's circuit breaker sends the request of
 * an HTTP service group. This class is thread-safe.
 */
final class PropagatingExchangeAdapter extends HttpExchangeAdapterDecorator {

    private PropagatingExchangeAdapter(HttpExchangeAdapter delegate) {
        super(delegate);
    }

    static void addTo(HttpServiceProxyFactory.Builder factory) {
        factory.httpRequestValuesProcessor((method, parameters, arguments, request) ->
                        request.addAttribute(CallerContext.ATTRIBUTE, CallerContext.capture()))
                .exchangeAdapterDecorator(PropagatingExchangeAdapter::new);
    }

    @Override
    public void exchange(HttpRequestValues request) {
        try (PropagatedHeaders.Scope scope = openContext(request)) {
            super.exchange(request);
        }
    }

    @Override
    public HttpHeaders exchangeForHeaders(HttpRequestValues request) {
        try (PropagatedHeaders.Scope scope = openContext(request)) {
            return super.exchangeForHeaders(request);
        }
    }

    @Override
    public <T> @Nullable T exchangeForBody(HttpRequestValues request, ParameterizedTypeReference<T> bodyType) {
        try (PropagatedHeaders.Scope scope = openContext(request)) {
            return super.exchangeForBody(request, bodyType);
        }
    }

    @Override
    public ResponseEntity<Void> exchangeForBodilessEntity(HttpRequestValues request) {
        try (PropagatedHeaders.Scope scope = openContext(request)) {
            return super.exchangeForBodilessEntity(request);
        }
    }

    @Override
    public <T> ResponseEntity<T> exchangeForEntity(HttpRequestValues request, ParameterizedTypeReference<T> bodyType) {
        try (PropagatedHeaders.Scope scope = openContext(request)) {
            return super.exchangeForEntity(request, bodyType);
        }
    }

    private static PropagatedHeaders.Scope openContext(HttpRequestValues request) {
        return request.getAttributes().get(CallerContext.ATTRIBUTE) instanceof CallerContext caller
                ? caller.open()
                : () -> {};
    }
}
