package com.example;

import io.micronaut.core.propagation.PropagatedContext;
import io.micronaut.http.client.exceptions.HttpClientResponseException;
import io.rollcall.Rollcall;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.function.Function;
import reactor.core.publisher.Mono;

@Singleton
class Calls {
    @Inject Rollcall rollcall;

    <T> T call(String service, CallRequest request, Function<String, T> send)
            throws IOException {
        return rollcall.service(service).call(request, attempt -> {
            try {
                return send.apply(urlOf(attempt));
            } catch (HttpClientResponseException e) {
                report(attempt, e);
                throw e;
            }
        });
    }

    <T> Mono<T> mono(String service, CallRequest request,
            Function<String, Mono<T>> send) {
        var caller = PropagatedContext.getOrEmpty(); // Has the headers to propagate.
        return Mono.fromFuture(() -> rollcall.service(service)
                .callAsync(request, attempt -> caller.propagate(() -> send
                        .apply(urlOf(attempt))
                        .doOnError(HttpClientResponseException.class,
                                e -> report(attempt, e))
                        .toFuture())));
    }

    private static String urlOf(CallAttempt attempt) {
        var instance = attempt.instance();
        return (instance.secure() ? "https://" : "http://") + instance.authority();
    }

    // Without this report, Rollcall would not retry a 503, and would retry a 200.
    private static void report(CallAttempt attempt, HttpClientResponseException e) {
        attempt.responded(e.code(), e.getResponse().getHeaders()::get);
    }
}
