package io.rollcall.spring.cloud.gateway;

import io.rollcall.spring.internal.call.SpringAttempt;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Ends an exchange's last attempt when the response was written. Before the filter that writes it. Stateless. */
class AttemptEndFilter implements GlobalFilter, Ordered {
    private static final String ATTRIBUTE = SpringAttempt.class.getName();

    /** {@code attempt} is the exchange's last one so far; returns whether there was another one before. */
    static boolean begun(ServerWebExchange exchange, SpringAttempt attempt) {
        return exchange.getAttributes().put(ATTRIBUTE, attempt) != null;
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
