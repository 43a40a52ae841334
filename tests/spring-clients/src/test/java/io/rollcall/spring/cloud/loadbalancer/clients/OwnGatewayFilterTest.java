package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.spring.GatewayType.WEBFLUX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.GatewayType;
import io.rollcall.spring.Guides;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Tests a gateway filter that picks instances itself, and the routes that the migration guide offers instead. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class OwnGatewayFilterTest {
    private final MockRegistry registry = Fleet.registry();
    private final List<HttpInstance> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(HttpInstance::close);
        registry.close();
    }

    @Test
    void logsOnceForEachServiceWhoseCallsSkipPolicies(CapturedOutput output) throws IOException {
        List<String> uris = List.of("grayLb://filtered", "lb://eager", "lb://custom", "lb://custom-default");
        SpringApplicationBuilder builder = WEBFLUX.builder(registry.uri())
                .sources(GrayFilter.class, CustomBalancer.class)
                .properties("spring.cloud.loadbalancer.eager-load.clients=eager,custom");
        for (int i = 0; i < uris.size(); i++) {
            startInstance(URI.create(uris.get(i)).getHost(), "only", Map.of());
            builder.properties(WEBFLUX.route(i, "/" + i, uris.get(i), List.of()));
        }

        try (ConfigurableApplicationContext gateway = builder.run()) {
            for (int i = 0; i < uris.size(); i++) {
                assertThat(collectIds(gateway, "/" + i, Map.of())).containsOnly("only");
            }
            assertThat(gateway.getBean(LoadBalancerClientFactory.class).getContextNames())
                    .contains("eager");
        }

        assertThat(output.getAll().lines().filter(line -> line.contains("Rollcall's policies")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("INFO", "instances of filtered from a"),
                        line -> assertThat(line).contains("INFO", "Calls to custom go through"),
                        line -> assertThat(line).contains("INFO", "Calls to custom-default go through"));
    }

    @Test
    void documentedRoutesSelectByTagThenByVersionAndKeepRequire() throws IOException {
        startInstance("orders", "v1", Map.of("env", "prod", "version", "1.0.0"));
        startInstance("orders", "v2", Map.of("env", "prod", "version", "2.0.0"));
        startInstance("orders", "gray", Map.of("env", "prod", "version", "2.0.0", "tag", "gray"));
        startInstance("orders", "test", Map.of("env", "test", "version", "2.0.0", "tag", "gray"));
        String yaml = Guides.snippet("migrating.md", "Replace a gateway filter for gray releases", "yaml");

        try (ConfigurableApplicationContext gateway = WEBFLUX.builder(registry.uri())
                .initializers(Guides.addYaml(yaml))
                .properties("rollcall.defaults.require.env=prod", "rollcall.defaults.strategy=round-robin")
                .properties(WEBFLUX.route(0, "/", "lb://orders", List.of()))
                .run()) {
            assertThat(collectIds(gateway, "/", Map.of("tag", "gray", "version", "1.0.0")))
                    .containsOnly("gray");
            assertThat(collectIds(gateway, "/", Map.of("version", "2.0.0"))).containsOnly("v2");
            assertThat(collectIds(gateway, "/", Map.of("tag", "unknown", "version", "1.0.0")))
                    .containsOnly("v1");
            assertThat(collectIds(gateway, "/", Map.of("version", "9.0.0"))).isSubsetOf("v1", "v2");
            assertThat(collectIds(gateway, "/", Map.of())).isSubsetOf("v1", "v2");
        }
    }

    private void startInstance(String service, String id, Map<String, String> metadata) {
        HttpInstance server = HttpInstance.start(service, id);
        servers.add(server);
        registry.add(
                service,
                "http://" + server.instance().build().authority(),
                instance -> metadata.forEach(instance::metadata));
    }

    private static Set<String> collectIds(
            ConfigurableApplicationContext gateway, String path, Map<String, String> headers) throws IOException {
        Set<String> ids = new HashSet<>();
        for (int i = 0; i < 8; i++) {
            ids.add(GatewayType.get(gateway, path, headers));
        }
        return ids;
    }

    /** Sends the requests of {@code grayLb://} routes to the supplier's first instance. */
    record GrayFilter(LoadBalancerClientFactory factory) implements GlobalFilter, Ordered {
        @Override
        public int getOrder() {
            return RouteToRequestUrlFilter.ROUTE_TO_URL_FILTER_ORDER + 1;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
            URI target = exchange.getRequiredAttribute(GATEWAY_REQUEST_URL_ATTR);
            if (!target.getScheme().equals("grayLb")) {
                return chain.filter(exchange);
            }
            return factory.getInstance(target.getHost(), ServiceInstanceListSupplier.class)
                    .get()
                    .next()
                    .doOnNext(instances -> exchange.getAttributes()
                            .put(GATEWAY_REQUEST_URL_ATTR, instances.get(0).getUri()))
                    .then(chain.filter(exchange));
        }
    }

    /** Defines one balancer in a service's configuration, and one in the default configuration. */
    @LoadBalancerClients(
            value = @LoadBalancerClient(name = "custom", configuration = RandomBalancer.class),
            defaultConfiguration = DefaultBalancer.class)
    static class CustomBalancer {}

    static class RandomBalancer {
        @Bean
        RandomLoadBalancer randomBalancer(
                ObjectProvider<ServiceInstanceListSupplier> suppliers, Environment environment) {
            return new RandomLoadBalancer(suppliers, LoadBalancerClientFactory.getName(environment));
        }
    }

    @ConditionalOnProperty(name = LoadBalancerClientFactory.PROPERTY_NAME, havingValue = "custom-default")
    static class DefaultBalancer extends RandomBalancer {}
}
