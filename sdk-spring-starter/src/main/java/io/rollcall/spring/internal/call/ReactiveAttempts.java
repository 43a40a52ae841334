package io.rollcall.spring.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Subscribes to the attempts of one reactive call, and keeps the last subscription for a cancellation. This code is
 * separate from {@link SpringCall}, which must load without Reactor. This class is thread-safe.
 */
final class ReactiveAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(ReactiveAttempts.class);

    private final Disposable.Swap lastAttempt = Disposables.swap();

    <R> CompletableFuture<R> startAttempt(
            SpringAttempt attempt, ContextView context, Function<SpringAttempt, Mono<R>> sender) {
        Disposable.Swap exchange = Disposables.swap();
        lastAttempt.replace(Disposables.composite(attempt::close, exchange));
        return subscribe(send(attempt, sender).contextWrite(context), exchange);
    }

    /** Converts the result of a call. A cancellation also cancels and closes the last attempt. */
    <R> Mono<R> toMono(CompletableFuture<R> result) {
        // A completed future ignores a cancellation, but Reactor Netty needs it to release an unread response.
        // Wait for the call to complete, so that the call cannot mistake the cancellation for a failed attempt.
        return Mono.fromFuture(result)
                .doOnDiscard(AutoCloseable.class, ReactiveAttempts::closeUndelivered)
                .doOnCancel(() -> result.whenComplete((reply, failure) -> lastAttempt.dispose()));
    }

    private static <R> Mono<R> send(SpringAttempt attempt, Function<SpringAttempt, Mono<R>> sender) {
        return Mono.defer(() -> sender.apply(attempt))
                .doOnError(attempt::reportFailure)
                .doOnCancel(attempt::reportCancellation);
    }

    /**
     * Subscribes like {@link Mono#toFuture}, but lets {@code exchange} cancel the subscription even after the reply.
     */
    private static <R> CompletableFuture<R> subscribe(Mono<R> attempt, Disposable.Swap exchange) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        reply.whenComplete((value, failure) -> {
            if (reply.isCancelled()) {
                exchange.dispose();
            }
        });
        attempt.doOnSubscribe(subscription -> exchange.update(subscription::cancel))
                .subscribe(
                        value -> completeOrClose(reply, value),
                        reply::completeExceptionally,
                        () -> reply.complete(null));
        return reply;
    }

    private static <R> void completeOrClose(CompletableFuture<R> reply, R value) {
        if (!reply.complete(value) && value instanceof AutoCloseable closeable) {
            closeUndelivered(closeable);
        }
    }

    /**
     * Closes a reply that a cancellation has kept from the application. The cancellation alone does not release the
     * response of the JDK's or Apache's client.
     */
    private static void closeUndelivered(AutoCloseable reply) {
        try {
            reply.close();
        } catch (Exception e) {
            LOG.debug("Failed to close the response of a cancelled call.", e);
        }
    }
}
