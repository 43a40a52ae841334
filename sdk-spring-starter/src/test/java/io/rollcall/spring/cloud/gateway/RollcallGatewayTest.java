package io.rollcall.spring.cloud.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.testing.LongTimeouts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.config.GatewayReactiveLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.gateway.filter.LoadBalancerServiceInstanceCookieFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests when Rollcall replaces the gateway's filter. {@code BalancedClientsTest} tests the filter's behavior. */
class RollcallGatewayTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final ReactiveWebApplicationContextRunner app = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallGatewayAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    GatewayReactiveLoadBalancerClientAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @Test
    void replacesGatewayLoadBalancerFilter() {
        app.run(context -> assertThat(context)
                .hasNotFailed()
                .hasSingleBean(LoadBalancerServiceInstanceCookieFilter.class)
                .getBean(ReactiveLoadBalancerClientFilter.class)
                .isInstanceOf(RollcallLoadBalancerClientFilter.class)
                .hasFieldOrPropertyWithValue(
                        "order", ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER));
    }

    @Test
    void customFilterTakesPrecedence() {
        app.withUserConfiguration(CustomFilterConfiguration.class)
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(RollcallLoadBalancerClientFilter.class)
                        .doesNotHaveBean(AttemptEndFilter.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rollcall.loadbalancer.enabled",
                "spring.cloud.gateway.server.webflux.enabled",
                "spring.cloud.gateway.server.webflux.global-filter.reactive-load-balancer-client.enabled"
            })
    void canBeDisabled(String property) {
        app.withPropertyValues(property + "=false")
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(RollcallLoadBalancerClientFilter.class));
    }

    @Test
    void gatewayIsOptional() {
        new ReactiveWebApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud.gateway"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallLoadBalancerAutoConfiguration.class,
                        RollcallGatewayAutoConfiguration.class,
                        LoadBalancerAutoConfiguration.class))
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(RollcallGatewayAutoConfiguration.class));
    }

    @Configuration(proxyBeanMethods = false)
    static class CustomFilterConfiguration {
        @Bean
        ReactiveLoadBalancerClientFilter customFilter(
                LoadBalancerClientFactory factory, GatewayLoadBalancerProperties properties) {
            return new ReactiveLoadBalancerClientFilter(factory, properties);
        }
    }
}
