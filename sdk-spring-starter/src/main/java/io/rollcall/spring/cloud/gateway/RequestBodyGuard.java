package io.rollcall.spring.cloud.gateway;

import io.rollcall.spring.internal.call.SpringAttempt;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps the attempts of one call from forwarding a lost request body as an empty body. Reactor Netty's body looks empty
 * in two cases:
 *
 * <ul>
 *   <li>A filter has read the body during an earlier attempt, and has not cached it.
 *   <li>The gateway's client has disconnected, just as another thread starts an attempt.
 * </ul>
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
final class RequestBodyGuard {
    private volatile @Nullable SpringAttempt lastReader;
    private volatile boolean cancelled;

    void onCancel() {
        cancelled = true;
    }

    /** Returns a view of {@code body} that fails if the body has been lost. */
    Flux<DataBuffer> guardBody(Flux<DataBuffer> body, SpringAttempt attempt) {
        return body.doOnNext(part -> lastReader = attempt)
                .doOnError(e -> attempt.reportSourceFailure())
                .switchIfEmpty(Mono.defer(() -> onEmptyBody(attempt)));
    }

    private Mono<DataBuffer> onEmptyBody(SpringAttempt attempt) {
        if (cancelled) {
            return Mono.error(new IOException("The call was cancelled before its body was read."));
        }
        if (lastReader != null && lastReader != attempt) {
            // An IOException would count against the instance of this attempt.
            return Mono.error(new ResponseStatusException(
                    HttpStatus.BAD_GATEWAY,
                    "An instance of " + attempt.instance().service()
                            + " failed, and the request body cannot be replayed"));
        }
        return Mono.empty();
    }
}
