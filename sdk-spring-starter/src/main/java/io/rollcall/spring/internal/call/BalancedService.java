package io.rollcall.spring.internal.call;

import io.rollcall.DiscoveredService;
import io.rollcall.internal.call.TimeLimit;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.RegistryException;
import io.rollcall.spring.internal.propagation.ReactiveCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/**
 * A service that Rollcall balances for Spring's clients. Immutable.
 *
 * @param service the service
 * @param listener is notified of the attempts of its calls
 * @param hint Spring Cloud's hint for it
 */
public record BalancedService(DiscoveredService service, AttemptListener listener, Hint hint) {

    /**
     * A call of a client whose URLs name the service.
     *
     * @param replayable whether the request's body can be written once more, asked after each attempt
     */
    public SpringCall call(RequestParts request, BooleanSupplier replayable) {
        String scheme = request.url().getScheme();
        return call(request, "https".equalsIgnoreCase(scheme) || "wss".equalsIgnoreCase(scheme), replayable);
    }

    /**
     * A call of a gateway, whose requests have its own URL.
     *
     * @param secure whether only secure instances may receive the request
     * @param replayable whether the request's body can be written once more, asked after each attempt
     */
    public SpringCall call(RequestParts request, boolean secure, BooleanSupplier replayable) {
        return new SpringCall(service, new SpringRequest(service.name(), request, hint, secure, replayable), listener);
    }

    /** A service whose calls notify no beans, and have no hint. */
    public static BalancedService of(DiscoveredService service) {
        return new BalancedService(service, AttemptListener.NONE, Hint.NONE);
    }

    /**
     * Like {@link DiscoveredService#ready()}, but Reactor can cancel it without affecting other callers, and the limits
     * of a call hold: what the policy allows, and the deadline of the request being served.
     */
    public static Mono<ServiceSnapshot> ready(DiscoveredService service) {
        return Mono.deferContextual(context -> {
            CompletableFuture<ServiceSnapshot> known = service.ready().toCompletableFuture();
            Mono<ServiceSnapshot> ready = Mono.fromFuture(known);
            Duration limit = known.isDone()
                    ? null
                    : TimeLimit.of(service.policy().timeout(), ReactiveCaller.deadline(context))
                            .bound();
            return limit == null ? ready : ready.timeout(limit, Mono.error(() -> late(service, limit)));
        });
    }

    private static RegistryException late(DiscoveredService service, Duration limit) {
        return new RegistryException(
                RegistryException.Kind.TIMEOUT,
                "Nothing is known of " + service.name() + " yet: the registry did not respond within " + limit
                        + ", the limit of the call.");
    }
}
