package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import io.rollcall.spring.GatewayType;
import java.net.URI;
import org.reactivestreams.Subscription;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** A gateway over WebFlux that sends {@code /user-service/…} to that service. */
@SpringBootConfiguration
@EnableAutoConfiguration
class WebFluxGateway {
    /** The request header that selects the filter in front of the load balancer: Retry, CircuitBreaker or Limiter. */
    static final String FILTER_HEADER = "x-gateway-filter";

    static final String NO_TIME_LIMITER = "spring.cloud.circuitbreaker.resilience4j.disable-time-limiter=true";

    static ConfigurableApplicationContext start(URI registry, Class<?>... configurations) {
        return builder(registry).sources(configurations).run();
    }

    static SpringApplicationBuilder builder(URI registry) {
        return new SpringApplicationBuilder(WebFluxGateway.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "test.gateway=webflux",
                        GatewayType.NETTY_SERVER,
                        "test.circuit-breakers=true",
                        NO_TIME_LIMITER,
                        "spring.application.name=gateway",
                        "rollcall.registry=" + registry,
                        "rollcall.lanes.header=x-lane",
                        "rollcall.server.deadlines=true",
                        "rollcall.registration.enabled=false",
                        "spring.web.error.include-message=always",
                        "server.address=127.0.0.1",
                        "server.port=0");
    }

    @Bean
    RouteLocator routes(RouteLocatorBuilder routes) {
        return routes.routes()
                .route(route -> route.header(FILTER_HEADER, "Retry")
                        .and()
                        .path("/{service}/**")
                        .filters(filters -> filters.stripPrefix(1).retry(2))
                        .uri("lb://by-path"))
                .route(route -> route.header(FILTER_HEADER, "CircuitBreaker")
                        .and()
                        .path("/{service}/**")
                        .filters(filters -> filters.stripPrefix(1).circuitBreaker(breaker -> breaker.setName("users")))
                        .uri("lb://by-path"))
                .route(route -> route.header(FILTER_HEADER, "Limiter")
                        .and()
                        .path("/{service}/**")
                        .filters(filters -> filters.filter(WebFluxGateway::rejectOnSubscribe))
                        .uri("lb://by-path"))
                .route(route -> route.path("/{service}/retrying")
                        .filters(filters -> filters.retry(3))
                        .uri("lb://by-path"))
                .route(route -> route.path("/{service}/limited")
                        .metadata("response-timeout", 500)
                        .uri("lb://by-path"))
                .route(route -> route.path("/{service}/cookie")
                        .filters(filters -> filters.filter((exchange, chain) -> {
                            exchange.getResponse().getHeaders().add("Set-Cookie", "visitor=1");
                            return chain.filter(exchange);
                        }))
                        .uri("lb://by-path"))
                .route(route -> route.path("/{service}/**")
                        .filters(filters -> filters.stripPrefix(1))
                        .uri("lb://by-path"))
                .build();
    }

    /** Rejects a request as Sentinel does, by cancelling in onSubscribe. */
    private static Mono<Void> rejectOnSubscribe(ServerWebExchange exchange, GatewayFilterChain chain) {
        chain.filter(exchange).subscribe(null, null, null, Subscription::cancel);
        exchange.getResponse().setStatusCode(HttpStatus.TOO_MANY_REQUESTS);
        return exchange.getResponse().setComplete();
    }

    /** Takes the service name from the path, because a route has a fixed service but the tests use many services. */
    @Bean
    GlobalFilter serviceOfThePath() {
        return new ServiceOfThePath();
    }

    private static final class ServiceOfThePath implements GlobalFilter, Ordered {
        @Override
        public int getOrder() {
            return RouteToRequestUrlFilter.ROUTE_TO_URL_FILTER_ORDER + 1;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
            String service =
                    ServerWebExchangeUtils.getUriTemplateVariables(exchange).get("service");
            exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, URI.create("lb://" + service));
            return chain.filter(exchange);
        }
    }
}
