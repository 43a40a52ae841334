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

    /**
     * Records the exchange's newest attempt. Ends the previous one, whose response Gateway's Retry may have dropped.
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
