package com.example;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.rollcall.Rollcall;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.WebApplicationException;
import java.io.IOException;
import java.util.function.Function;

@Singleton
class Calls {
    @Inject Rollcall rollcall;
    @Inject Vertx vertx;

    <T> T call(String service, CallRequest request, Function<String, T> send)
            throws IOException {
        return rollcall.service(service).call(request, attempt -> {
            try {
                return send.apply(urlOf(attempt));
            } catch (RuntimeException e) {
                report(attempt, e);
                throw e;
            }
        });
    }

    <T> Uni<T> uni(String service, CallRequest request, Function<String, Uni<T>> send) {
        Context caller = vertx.getOrCreateContext(); // Has the headers to propagate.
        return Uni.createFrom().completionStage(() -> rollcall.service(service)
                .callAsync(request, attempt -> Uni.createFrom()
                        .<T>deferred(() -> send.apply(urlOf(attempt)))
                        .runSubscriptionOn(task -> caller.runOnContext(_ -> task.run()))
                        .onFailure().invoke(e -> report(attempt, e))
                        .subscribeAsCompletionStage()));
    }

    private static String urlOf(CallAttempt attempt) {
        var instance = attempt.instance();
        return (instance.secure() ? "https://" : "http://") + instance.authority();
    }

    // Without this report, Rollcall would not retry a 503, and would retry a 200.
    private static void report(CallAttempt attempt, Throwable failure) {
        if (failure instanceof WebApplicationException e) {
            var response = e.getResponse();
            attempt.responded(response.getStatus(), response::getHeaderString);
        } else if (failure instanceof JsonProcessingException
                || failure.getCause() instanceof JsonProcessingException) {
            attempt.responded(200, _ -> null);
        }
    }
}
