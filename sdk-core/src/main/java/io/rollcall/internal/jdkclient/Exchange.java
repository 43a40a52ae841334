package io.rollcall.internal.jdkclient;

import static java.util.function.Function.identity;

import io.rollcall.internal.okhttp.caller.CallTimeouts;
import io.rollcall.internal.okhttp.caller.Cancellation;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Response;

/**
 * Runs one call, and acts as the future for its response. The future completes when the body subscriber provides its
 * value, which may happen before the whole body is read.
 *
 * <p><em>Concurrency:</em> the call runs on a thread of OkHttp's dispatcher, which also reads the body. A second thread
 * calls {@code getBody()} on the subscriber and completes the future. Both steps may block until the body has been
 * read, so they must not run on the thread that reads the body.
 */
final class Exchange<T> extends CompletableFuture<HttpResponse<T>> implements Callback {
    private final Call call;
    private final HttpRequest request;
    private final BodyHandler<T> handler;
    private final Executor executor;
    private final CompletableFuture<Void> responded = new CompletableFuture<>();

    Exchange(Call call, HttpRequest request, BodyHandler<T> handler, Executor executor) {
        this.call = call;
        this.request = request;
        this.handler = handler;
        this.executor = executor;
    }

    void start() {
        request.timeout().ifPresent(this::limit);
        if (call.request().body() instanceof PublishedBody body) {
            Cancellation.futureOf(call).thenRun(() -> body.cancelled.complete(null));
        }
        call.enqueue(this);
    }

    private void limit(Duration timeout) {
        responded.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionally(e -> {
            if (e instanceof TimeoutException) {
                completeExceptionally(JdkFailures.timedOut(timeout, CallTimeouts.cancel(call, timeout)));
            }
            return null;
        });
    }

    @Override
    public void onResponse(Call done, Response response) {
        if (!responded.complete(null)) {
            response.close();
            return;
        }
        try (response) {
            BodySubscriber<T> subscriber = handler.apply(new JdkResponseInfo(response));
            supplyAsync(subscriber::getBody, executor)
                    .thenCompose(identity())
                    .thenAcceptAsync(body -> complete(JdkResponse.of(request, response, body)), executor)
                    .exceptionally(failure -> {
                        completeExceptionally(
                                failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
                        return null;
                    });
            new BodyDelivery(response.body().source(), subscriber, call).run();
        } catch (Throwable e) {
            completeExceptionally(e);
        }
    }

    @Override
    public void onFailure(Call failed, IOException e) {
        if (responded.complete(null)) { // If the request timeout expired first, the future has already failed.
            completeExceptionally(JdkFailures.of(e));
        }
    }

    /** Returns a plain future, so that cancelling a dependent stage does not cancel the call. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CompletableFuture<>();
    }

    /** Cancels this future and the call. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (cancelled) {
            call.cancel();
        }
        return cancelled;
    }
}
