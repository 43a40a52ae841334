package io.rollcall.spring.gatewayfilters;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CIRCUITBREAKER_EXECUTION_EXCEPTION_ATTR;

import io.rollcall.http.ServiceCallException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.filter.factory.rewrite.RewriteFunction;
import org.springframework.cloud.gateway.filter.ratelimit.AbstractRateLimiter;
import org.springframework.cloud.gateway.filter.ratelimit.KeyResolver;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.BooleanSpec;
import org.springframework.cloud.gateway.route.builder.GatewayFilterSpec;
import org.springframework.cloud.gateway.route.builder.PredicateSpec;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.route.builder.UriSpec;
import org.springframework.cloud.gateway.support.TimeoutException;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseCookie;
import org.springframework.util.unit.DataSize;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.server.WebSession;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.PrematureCloseException;

/** A WebFlux gateway with a route for each built-in filter, for common pairs, and for typical custom filters. */
@EnableAutoConfiguration
@RestController
class WebFluxRoutes implements RouteTable {
    static final Set<String> BUILT_IN_FILTERS = RouteTable.findGatewayClasses("filter/**/*FilterFactory")
            .map(name -> name.replaceAll("SpringCloud|Resilience4J|(Gateway)?FilterFactory", ""))
            .filter(name -> !name.isEmpty() && !name.startsWith("Abstract"))
            .collect(Collectors.toSet());

    private static final int AFTER_BALANCER = ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER + 1;

    private final Map<String, Consumer<GatewayFilterSpec>> rows = new LinkedHashMap<>();
    private final String fixedUrl;

    WebFluxRoutes(Instances instances) {
        fixedUrl = instances.fixedUrl;
        addRequestFilters();
        addTargetFilters();
        addResponseFilters();
        addFailureFilters();
        addCustomFilters();
        addPairs();
    }

    private void addRequestFilters() {
        rows.put("no filter", route -> {});
        rows.put("CORS", route -> {});
        rows.put("readBody predicate", route -> {});
        rows.put("AddRequestHeader", route -> route.addRequestHeader("X-Color", "green"));
        rows.put(
                "AddRequestHeadersIfNotPresent",
                route -> route.addRequestHeadersIfNotPresent("X-Color:green", "X-New:1"));
        rows.put("SetRequestHeader", route -> route.setRequestHeader("X-Color", "{item}"));
        rows.put("MapRequestHeader", route -> route.mapRequestHeader("X-Color", "X-New"));
        rows.put("RemoveRequestHeader", route -> route.removeRequestHeader("Cookie"));
        rows.put("RemoveRequestHeader for the length", route -> route.removeRequestHeader("Content-Length"));
        rows.put("PreserveHostHeader", route -> route.preserveHostHeader());
        rows.put("SetRequestHostHeader", route -> route.setHostHeader("shop.example"));
        rows.put("RequestSize", route -> route.setRequestSize(30L));
        rows.put("RequestHeaderSize", route -> route.setRequestHeaderSize(DataSize.ofKilobytes(1)));
        rows.put("RequestRateLimiter", route -> route.requestRateLimiter(config -> {}));
        rows.put("CacheRequestBody", route -> route.cacheRequestBody(String.class));
        rows.put("ModifyRequestBody", route -> route.modifyRequestBody(String.class, String.class, new Brackets(true)));
        rows.put(
                "ModifyRequestBody if present",
                route -> route.modifyRequestBody(String.class, String.class, new Brackets(false)));
    }

    private void addTargetFilters() {
        rows.put("AddRequestParameter", route -> route.addRequestParameter("size", "9"));
        rows.put("RemoveRequestParameter", route -> route.removeRequestParameter("flag"));
        rows.put("RewriteRequestParameter", route -> route.rewriteRequestParameter("color", "green"));
        rows.put("PrefixPath", route -> route.prefixPath("/v1"));
        rows.put("PrefixPath with two slashes", route -> route.prefixPath("/v1/"));
        rows.put("StripPrefix", route -> route.stripPrefix(1));
        rows.put("StripPrefix for the whole path", route -> route.stripPrefix(3));
        rows.put("SetPath", route -> route.setPath("/v1/{item}"));
        rows.put("RewritePath", route -> route.rewritePath("/api/(?<rest>.*)", "/${rest}"));
        rows.put("RewritePath with two slashes", route -> route.rewritePath("/api(?<rest>/?.*)", "/${rest}"));
        rows.put("RequestHeaderToRequestUri", route -> route.requestHeaderToRequestUri("X-Fixed"));
        rows.put("RequestHeaderToRequestUri for a service", route -> route.requestHeaderToRequestUri("X-Other"));
        rows.put("SetRequestUri", route -> route.setRequestUri(fixedUrl + "/moved"));
        rows.put("SetRequestUri for a service", route -> route.setRequestUri("lb://other/moved"));
    }

    private void addResponseFilters() {
        rows.put("AddResponseHeader", route -> route.addResponseHeader("X-Tag", "b"));
        rows.put("SetResponseHeader", route -> route.setResponseHeader("X-Tag", "b"));
        rows.put("RemoveResponseHeader", route -> route.removeResponseHeader("X-Tag"));
        rows.put("RewriteResponseHeader", route -> route.rewriteResponseHeader("X-Tag", "a", "aa"));
        rows.put("DedupeResponseHeader", route -> route.dedupeResponseHeader("X-Tag Vary", "RETAIN_UNIQUE"));
        rows.put(
                "RewriteLocationResponseHeader",
                route -> route.rewriteLocationResponseHeader("AS_IN_REQUEST", "Location", null, "https?"));
        rows.put("SecureHeaders", route -> route.secureHeaders());
        rows.put(
                "SaveSession",
                route -> route.filter(WebFluxRoutes::startSession).saveSession());
        rows.put("RedirectTo", route -> route.redirect(302, "https://shop.example"));
        rows.put("SetStatus", route -> route.setStatus(202));
        rows.put("SetStatus to 503", route -> route.setStatus(503));
        rows.put(
                "ModifyResponseBody",
                route -> route.modifyResponseBody(String.class, String.class, new Brackets(true)));
        rows.put("RemoveJsonAttributesResponseBody", route -> route.removeJsonAttributes(false, "secret"));
        rows.put(
                "LocalResponseCache",
                route -> route.localResponseCache(Duration.ofMinutes(5), DataSize.ofMegabytes(1)));
    }

    @SuppressWarnings("unchecked") // Gateway's setExceptions lacks @SafeVarargs.
    private void addFailureFilters() {
        rows.put("timeout", route -> {});
        rows.put("Retry", route -> route.retry(config -> config.setRetries(1).allMethods()));
        rows.put("Retry for GET", route -> route.retry(1));
        rows.put(
                "Retry for the client's exception",
                route -> route.retry(config -> config.setRetries(1)
                        .allMethods()
                        .setExceptions(ConnectException.class, PrematureCloseException.class)));
        rows.put(
                "Retry for a timeout",
                route ->
                        route.retry(config -> config.setRetries(1).allMethods().setExceptions(TimeoutException.class)));
        rows.put("CircuitBreaker", route -> route.circuitBreaker(config -> config.setName("shop")));
        rows.put(
                "CircuitBreaker that resumes",
                route -> route.circuitBreaker(config -> config.setName("shop").setResumeWithoutError(true)));
        for (String path : List.of("/controller", "/fixed", "/other", "/FallbackHeaders")) {
            String fallback = "forward:" + path;
            rows.put(
                    "CircuitBreaker to " + path,
                    route -> route.circuitBreaker(
                            config -> config.setName("shop").setFallbackUri(fallback)));
            rows.put(
                    "CircuitBreaker for 503 to " + path,
                    route -> route.circuitBreaker(config ->
                            config.setName("shop").setFallbackUri(fallback).addStatusCode("503")));
        }
    }

    /** A late filter runs after the balancer, like a global filter without an order. */
    private void addCustomFilters() {
        rows.put("early response header", route -> route.filter(WebFluxRoutes::addResponseHeaders));
        rows.put("late response header", route -> route.filter(WebFluxRoutes::addResponseHeaders, AFTER_BALANCER));
        rows.put("early cookie", route -> route.filter(WebFluxRoutes::addCookie));
        rows.put("late cookie", route -> route.filter(WebFluxRoutes::addCookie, AFTER_BALANCER));
        rows.put("late session", route -> route.filter(WebFluxRoutes::startSession, AFTER_BALANCER));
        rows.put("late request header", route -> route.filter(WebFluxRoutes::addRequestHeader, AFTER_BALANCER));
        rows.put("late beforeCommit", route -> route.filter(WebFluxRoutes::addHeaderBeforeCommit, AFTER_BALANCER));
    }

    private void addPairs() {
        addPair("StripPrefix", "PrefixPath");
        addPair("CORS", "DedupeResponseHeader");
        addPair("CORS", "CircuitBreaker to /controller");
        addPair("RewritePath", "Retry");
        addPair("Retry", "StripPrefix");
        addPair("CacheRequestBody", "Retry");
        addPair("Retry", "ModifyResponseBody");
        addPair("CircuitBreaker to /controller", "Retry");
        addPair("CircuitBreaker to /controller", "timeout");
        addPair("CacheRequestBody", "CircuitBreaker for 503 to /other");
        addPair("early response header", "late response header");
    }

    private void addPair(String first, String second) {
        rows.put(first + " + " + second, rows.get(first).andThen(rows.get(second)));
    }

    @Override
    public List<String> names() {
        return List.copyOf(rows.keySet());
    }

    @Bean
    RouteLocator routes(RouteLocatorBuilder builder) {
        RouteLocatorBuilder.Builder routes = builder.routes()
                .route(route -> route.path("/fixed").uri(fixedUrl))
                .route(route -> route.path("/other").uri("lb://other"))
                .route(route -> route.path("/FallbackHeaders")
                        .filters(filters -> filters.fallbackHeaders(config -> {}))
                        .uri(fixedUrl));
        for (String name : names()) {
            for (String service : Situation.services()) {
                routes.route(
                        name + "@" + service,
                        route -> defineRoute(route, name, service).uri("lb://" + service));
            }
        }
        return routes.build();
    }

    private UriSpec defineRoute(PredicateSpec route, String name, String service) {
        String id = name + "@" + service;
        BooleanSpec predicate = route.predicate(
                        exchange -> id.equals(exchange.getRequest().getHeaders().getFirst(Gateway.ROUTE_HEADER)))
                .and()
                .path("/api/items/{item}");
        if (name.contains("readBody")) {
            predicate = predicate.and().readBody(String.class, body -> true);
        }
        return predicate.filters(filters -> {
            rows.get(name).accept(filters);
            return service.equals("slow")
                    ? filters.metadata("response-timeout", Situation.SHORT_TIMEOUT.toMillis())
                    : filters;
        });
    }

    @RequestMapping("/controller")
    String fallback(ServerWebExchange exchange) {
        reportReason(exchange, exchange.getRequiredAttribute(CIRCUITBREAKER_EXECUTION_EXCEPTION_ATTR));
        return "fallback";
    }

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    WebExceptionHandler reasonReporter() {
        return (exchange, error) -> {
            reportReason(exchange, error);
            return Mono.error(error);
        };
    }

    private static void reportReason(ServerWebExchange exchange, Throwable error) {
        ServiceCallException.find(error)
                .ifPresent(failure -> exchange.getResponse()
                        .getHeaders()
                        .set(Gateway.REASON_HEADER, failure.reason().name()));
    }

    @Bean
    KeyResolver visitKey() {
        return exchange -> Mono.justOrEmpty(exchange.getRequest().getHeaders().getFirst(Instances.VISIT_HEADER));
    }

    /** Allows one request per visit, so a retry that took a second permit would fail. */
    @Bean
    AbstractRateLimiter<Object> rateLimiter() {
        Set<String> usedKeys = ConcurrentHashMap.newKeySet();
        return new AbstractRateLimiter<>(Object.class, "one-per-visit", null) {
            @Override
            public Mono<Response> isAllowed(String routeId, String key) {
                return Mono.just(new Response(usedKeys.add(key), Map.of("X-RateLimit-Remaining", "0")));
            }
        };
    }

    /** Wraps a body in brackets. A lambda would lack the bridge method that Gateway 4.3 calls. */
    private record Brackets(boolean createsBody) implements RewriteFunction<String, String> {
        @Override
        public Mono<String> apply(ServerWebExchange exchange, @Nullable String body) {
            return body != null || createsBody ? Mono.just("[" + body + "]") : Mono.empty();
        }
    }

    private static Mono<Void> startSession(ServerWebExchange exchange, GatewayFilterChain chain) {
        return exchange.getSession().doOnNext(WebSession::start).then(chain.filter(exchange));
    }

    private static Mono<Void> addResponseHeaders(ServerWebExchange exchange, GatewayFilterChain chain) {
        HttpHeaders headers = exchange.getResponse().getHeaders();
        headers.add("X-Tag", "custom");
        headers.add("X-Custom-" + headers.getValuesAsList("X-Tag").size(), "1");
        return chain.filter(exchange);
    }

    private static Mono<Void> addHeaderBeforeCommit(ServerWebExchange exchange, GatewayFilterChain chain) {
        exchange.getResponse()
                .beforeCommit(() -> Mono.fromRunnable(
                        () -> exchange.getResponse().getHeaders().add("X-Commit", "1")));
        return chain.filter(exchange);
    }

    private static Mono<Void> addCookie(ServerWebExchange exchange, GatewayFilterChain chain) {
        exchange.getResponse().addCookie(ResponseCookie.from("custom", "1").build());
        return chain.filter(exchange);
    }

    private static Mono<Void> addRequestHeader(ServerWebExchange exchange, GatewayFilterChain chain) {
        return chain.filter(exchange.mutate()
                .request(request -> request.headers(headers -> headers.add("X-Color", "late")))
                .build());
    }
}
