package io.rollcall.spring.internal.call;

import io.rollcall.DiscoveredService;
import io.rollcall.call.CallAttempt;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import io.rollcall.spring.internal.propagation.ReactiveCaller;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * One call of a client of Spring's: the application's beans are notified of its attempts.
 *
 * <p><em>Concurrency:</em> attempts follow each other, on any thread.
 */
public final class SpringCall {
    private static final Logger LOG = LoggerFactory.getLogger(SpringCall.class);

    private final DiscoveredService service;
    private final SpringRequest request;
    private final AttemptListener listener;
    private volatile @Nullable ServiceInstance previous;

    /** Sends the request to the instance of an attempt. */
    public interface Sender<R> {
        R send(SpringAttempt attempt) throws Exception;
    }

    SpringCall(DiscoveredService service, SpringRequest request, AttemptListener listener) {
        this.service = service;
        this.request = request;
        this.listener = listener;
    }

    /** Chooses the instance for the first attempt, before the call is made. */
    public ServiceInstance choose() {
        return request.choose(service);
    }

    /** Makes the call as {@link DiscoveredService#call} does. */
    public <R> R execute(Sender<R> sender) throws IOException {
        try {
            return service.call(request, attempt -> {
                SpringAttempt own = begin(attempt);
                try {
                    return sender.send(own);
                } catch (Throwable e) {
                    own.failed(e);
                    throw e;
                }
            });
        } catch (IOException e) {
            discard();
            throw e;
        }
    }

    /** Makes the call as {@link DiscoveredService#callAsync} does, for the caller in {@code context}. */
    public <R> Mono<R> execute(ContextView context, Function<SpringAttempt, Mono<R>> sender) {
        try (PropagatedHeaders.Scope caller = ReactiveCaller.open(context)) {
            return Mono.fromFuture(service.callAsync(request, attempt -> {
                        SpringAttempt own = begin(attempt);
                        return Mono.defer(() -> sender.apply(own))
                                .doOnError(own::failed)
                                .doOnCancel(own::cancelled)
                                .contextWrite(context)
                                .toFuture();
                    }))
                    .doOnError(IOException.class, e -> discard());
        }
    }

    private SpringAttempt begin(CallAttempt attempt) {
        AttemptListener notified = listener.begun(request, previous);
        previous = attempt.instance();
        notified.selected(attempt.instance());
        return new SpringAttempt(attempt, notified);
    }

    private void discard() {
        if (previous == null) {
            listener.begun(request, null).discarded();
        }
    }

    /** Returns whether {@code thrown} means that there was no instance to call. Spring Cloud responds with 503 then. */
    public static boolean hasNoInstance(Throwable thrown) {
        return thrown instanceof ServiceCallException call
                && (call.reason() == Reason.NO_INSTANCE || call.reason() == Reason.REGISTRY_UNAVAILABLE);
    }

    /**
     * Returns the error that a gateway responds with after {@code thrown}. Its message has no addresses.
     *
     * @param call what happened, as found in {@code thrown}
     */
    public static ResponseStatusException gatewayError(ServiceCallException call, Throwable thrown) {
        LOG.warn("{}", call.getMessage());
        if (call.reason() == Reason.TIMEOUT || call.reason() == Reason.DEADLINE_EXCEEDED) {
            return new ResponseStatusException(
                    HttpStatus.GATEWAY_TIMEOUT, call.service() + " did not respond in time", thrown);
        }
        return new ResponseStatusException(
                call.mayHaveBeenProcessed() ? HttpStatus.BAD_GATEWAY : HttpStatus.SERVICE_UNAVAILABLE,
                "No instance of " + call.service() + " responded",
                thrown);
    }
}
