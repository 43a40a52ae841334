package io.rollcall.spring.cloud.gateway;

import io.rollcall.spring.internal.call.SpringAttempt;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Closes the last attempt of a gateway exchange after the response has been written. This filter runs around Gateway's
 * response-writing filter, and is stateless.
 */
class AttemptEndFilter implements GlobalFilter, Ordered {
    private static final String ATTRIBUTE = SpringAttempt.class.getName();

    /**
     * Records the latest attempt of the exchange. Closes the previous attempt, because Gateway's Retry filter may have
     * discarded its response.
     */
    static void begun(ServerWebExchange exchange, SpringAttempt attempt) {
        end(exchange);
        exchange.getAttributes().put(ATTRIBUTE, attempt);
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        return chain.filter(exchange).doFinally(signal -> end(exchange));
    }

    private static void end(ServerWebExchange exchange) {
        SpringAttempt attempt = exchange.getAttribute(ATTRIBUTE);
        if (attempt != null) {
            attempt.close();
        }
    }
}
