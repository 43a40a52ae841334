package io.rollcall.spring.cloud.gateway;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_ROUTE_ATTR;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.config.GatewayReactiveLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.http.HttpHeaders;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.reactive.socket.WebSocketHandler;
import org.springframework.web.reactive.socket.client.ReactorNettyWebSocketClient;
import org.springframework.web.reactive.socket.client.WebSocketClient;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Tests the scheme with which the WebFlux gateway forwards a request. The services are "plain" and "secure". */
class RouteSchemeTest {
    @AutoClose
    private static final MockRegistry REGISTRY = MockRegistry.start();

    @BeforeAll
    static void addInstances() {
        REGISTRY.add("plain", "http://127.0.0.1:8080");
        REGISTRY.add("secure", "https://127.0.0.1:8443");
    }

    /** Spring's balancer is the control. Of its instances, only those of Eureka and Nacos have a scheme. */
    @ParameterizedTest
    @CsvSource({
        "eureka, rollcall.enabled=true, true",
        "eureka, rollcall.fallback=static:;, true",
        "eureka, rollcall.also-discover-from=static:;, false",
        "consul, rollcall.enabled=true, false"
    })
    void forwardsHttpRequestLikeSpringsBalancer(String registry, String setting, boolean instancesHaveScheme) {
        gateway(registry).withPropertyValues(setting).run(context -> {
            for (String route : List.of(
                    "lb://plain",
                    "lb://secure",
                    "lb:ws://plain",
                    "lb:ws://secure",
                    "lb:wss://secure",
                    "lb:http://plain",
                    "lb:http://secure")) {
                assertThat(forwardRequest(context.getBean(ReactiveLoadBalancerClientFilter.class), route))
                        .as(route)
                        .isEqualTo(forwardRequest(createSpringFilter(instancesHaveScheme), route));
            }
        });
    }

    @Test
    void sendsNothingFromTlsRouteToPlainInstance() {
        gateway("eureka").run(context -> {
            for (String route : List.of("lb:wss://plain", "lb:https://plain")) {
                assertThatThrownBy(() -> forwardRequest(context.getBean(ReactiveLoadBalancerClientFilter.class), route))
                        .isInstanceOf(ResponseStatusException.class);
            }
        });
    }

    @ParameterizedTest(name = "{0}, {1}, scheme of a later filter: {2}")
    @CsvSource({
        "eureka, lb:ws://plain, , ws",
        "eureka, lb:ws://secure, , wss",
        "eureka, lb:ws://plain, wss, wss",
        "eureka, lb:ws://secure, ws, ws",
        "consul, lb:ws://secure, , ws",
        "consul, lb://plain, wss, wss",
        "consul, lb://secure, ws, wss"
    })
    void opensWebSocketWithScheme(String registry, String route, @Nullable String filterScheme, String expectedScheme) {
        CompletableFuture<String> scheme = new CompletableFuture<>();
        WebSocketClient client = new GatewayWebSocketClient(new ReactorNettyWebSocketClient() {
            @Override
            public Mono<Void> execute(URI url, HttpHeaders headers, WebSocketHandler handler) {
                scheme.complete(url.getScheme());
                return Mono.error(new IllegalStateException("The test needs no connection."));
            }
        });
        GatewayFilterChain laterFilters = exchange -> {
            URI url = exchange.getRequiredAttribute(GATEWAY_REQUEST_URL_ATTR);
            return client.execute(
                    filterScheme == null ? url : URI.create(filterScheme + "://" + url.getAuthority()),
                    session -> Mono.empty());
        };

        gateway(registry)
                .run(context -> runFilters(
                                context.getBean(ReactiveLoadBalancerClientFilter.class),
                                createExchange(
                                        route,
                                        MockServerHttpRequest.get("/chat").header("Upgrade", "websocket")),
                                laterFilters)
                        .onErrorComplete(IllegalStateException.class)
                        .block(AWAIT_TIMEOUT));

        assertThat(scheme).isCompletedWithValue(expectedScheme);
    }

    private static ReactiveWebApplicationContextRunner gateway(String registry) {
        return new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallLoadBalancerAutoConfiguration.class,
                        RollcallGatewayAutoConfiguration.class,
                        LoadBalancerAutoConfiguration.class,
                        GatewayReactiveLoadBalancerClientAutoConfiguration.class))
                .withPropertyValues(LongTimeouts.properties(URI.create(registry + "://127.0.0.1:" + REGISTRY.port())));
    }

    private static GlobalFilter createSpringFilter(boolean instancesHaveScheme) {
        LoadBalancerClientFactory factory = new LoadBalancerClientFactory(new LoadBalancerClientsProperties()) {
            @Override
            public <T> T getInstance(String service, Class<T> type) {
                return type.cast(new RoundRobinLoadBalancer(
                        ServiceInstanceListSuppliers.toProvider(service, createInstance(service, instancesHaveScheme)),
                        service));
            }

            @Override
            public <T> Map<String, T> getInstances(String service, Class<T> type) {
                return Map.of();
            }
        };
        return new ReactiveLoadBalancerClientFilter(factory, new GatewayLoadBalancerProperties());
    }

    private static DefaultServiceInstance createInstance(String service, boolean hasScheme) {
        return new DefaultServiceInstance("1", service, "127.0.0.1", 8080, service.equals("secure")) {
            @Override
            public @Nullable String getScheme() {
                return hasScheme ? getUri().getScheme() : null;
            }
        };
    }

    /** Returns the scheme that Gateway's routing filters see for a request that is not a handshake. */
    private static String forwardRequest(GlobalFilter balancer, String route) {
        ServerWebExchange exchange = createExchange(route, MockServerHttpRequest.get("/chat/info"));
        runFilters(balancer, exchange, routedExchange -> Mono.empty()).block(AWAIT_TIMEOUT);
        return exchange.<URI>getRequiredAttribute(GATEWAY_REQUEST_URL_ATTR).getScheme();
    }

    private static ServerWebExchange createExchange(String route, MockServerHttpRequest.BaseBuilder<?> request) {
        ServerWebExchange exchange = MockServerWebExchange.from(request);
        exchange.getAttributes()
                .put(
                        GATEWAY_ROUTE_ATTR,
                        Route.async()
                                .id("chat")
                                .uri(route)
                                .predicate(candidate -> true)
                                .build());
        return exchange;
    }

    private static Mono<Void> runFilters(
            GlobalFilter balancer, ServerWebExchange exchange, GatewayFilterChain laterFilters) {
        GatewayFilterChain balancing = routedExchange -> balancer.filter(routedExchange, laterFilters);
        return new AttemptEndFilter()
                .filter(exchange, trackedExchange -> new RouteToRequestUrlFilter().filter(trackedExchange, balancing));
    }
}
