package com.example;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.MutableHttpRequest;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.client.exceptions.HttpClientResponseException;
import io.micronaut.http.filter.ClientFilterChain;
import io.micronaut.http.filter.HttpClientFilter;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import jakarta.inject.Inject;
import java.net.URI;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

@Filter(Filter.MATCH_ALL_PATTERN)
class RollcallFilter implements HttpClientFilter {
    @Inject Rollcall rollcall;

    @Override
    public Publisher<? extends HttpResponse<?>> doFilter(
            MutableHttpRequest<?> request, ClientFilterChain chain) {
        URI url = request.getUri();
        DiscoveredService service = rollcall.serviceOf(url).orElse(null);
        if (service == null) {
            return chain.proceed(request);
        }
        CallRequest call = CallRequest.http(request.getMethodName(), url.toString());
        return Mono.fromFuture(() -> service.callAsync(call, attempt ->
                Mono.from(chain.proceed(request.uri(urlOf(attempt, url))))
                        .doOnNext(response -> report(attempt, response))
                        .doOnError(HttpClientResponseException.class,
                                e -> report(attempt, e.getResponse()))
                        .toFuture()));
    }

    private static URI urlOf(CallAttempt attempt, URI url) {
        var instance = attempt.instance();
        String scheme = instance.secure() ? "https://" : "http://";
        String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        return URI.create(scheme + instance.authority() + url.getRawPath() + query);
    }

    // Without this report, Rollcall would neither retry a 503 nor avoid the instance.
    private static void report(CallAttempt attempt, HttpResponse<?> response) {
        attempt.responded(response.code(), response.getHeaders()::get);
    }
}
