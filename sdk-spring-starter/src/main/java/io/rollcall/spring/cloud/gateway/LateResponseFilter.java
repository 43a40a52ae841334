package io.rollcall.spring.cloud.gateway;

import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.NettyRoutingFilter;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Hides a response that an {@link AttemptExchange} has rejected from the application's filters. Their error handling
 * could otherwise write to the response of the retry. This filter runs around Gateway's routing filter, and is
 * stateless.
 */
class LateResponseFilter implements GlobalFilter, Ordered {

    /** Stops Gateway from copying a response. */
    static final class LateResponseException extends RuntimeException {
        private static final long serialVersionUID = 1;

        LateResponseException() {
            super("The response arrived after the attempt had timed out.");
        }
    }

    /** Emits no signal after a late response, because the timeout is about to cancel the attempt. */
    static Mono<Void> ignoreLateResponse(Mono<Void> attempt) {
        return attempt.onErrorResume(LateResponseException.class, e -> Mono.never());
    }

    @Override
    public int getOrder() {
        return NettyRoutingFilter.ORDER - 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        return ignoreLateResponse(chain.filter(exchange));
    }
}
