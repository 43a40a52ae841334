package com.example;

import io.rollcall.Rollcall;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.WebApplicationException;
import java.io.IOException;
import java.util.function.Function;

@Singleton
class Calls {
    @Inject Rollcall rollcall;

    <T> T call(String service, CallRequest request, Function<String, T> send)
            throws IOException {
        return rollcall.service(service).call(request, attempt -> {
            try {
                return send.apply(urlOf(attempt));
            } catch (WebApplicationException e) {
                report(attempt, e);
                throw e;
            }
        });
    }

    <T> Uni<T> uni(String service, CallRequest request, Function<String, Uni<T>> send) {
        return Uni.createFrom().completionStage(() -> rollcall.service(service)
                .callAsync(request, attempt -> send.apply(urlOf(attempt))
                        .onFailure(WebApplicationException.class)
                        .invoke(e -> report(attempt, e))
                        .subscribeAsCompletionStage()));
    }

    private static String urlOf(CallAttempt attempt) {
        var instance = attempt.instance();
        return (instance.secure() ? "https://" : "http://") + instance.authority();
    }

    // Without this report, Rollcall would neither retry a 503 nor avoid the instance.
    private static void report(CallAttempt attempt, WebApplicationException e) {
        attempt.responded(e.getResponse().getStatus(), e.getResponse()::getHeaderString);
    }
}
