package io.rollcall.spring.cloud.gateway;

import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.config.GatewayReactiveLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.web.reactive.DispatcherHandler;

/**
 * Makes Rollcall balance and retry the {@code lb://} routes of Spring Cloud Gateway for WebFlux. The properties that
 * disable Gateway's load balancer filter also disable Rollcall's filter.
 */
@AutoConfiguration(
        after = RollcallLoadBalancerAutoConfiguration.class,
        before = GatewayReactiveLoadBalancerClientAutoConfiguration.class)
@ConditionalOnClass({ReactiveLoadBalancerClientFilter.class, DispatcherHandler.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnBooleanProperty(
        prefix = "spring.cloud.gateway.server.webflux",
        name = {"enabled", "global-filter.reactive-load-balancer-client.enabled"},
        matchIfMissing = true)
@ConditionalOnBean(BalancedServices.class)
@EnableConfigurationProperties(GatewayLoadBalancerProperties.class)
final class RollcallGatewayAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(ReactiveLoadBalancerClientFilter.class)
    RollcallLoadBalancerClientFilter rollcallLoadBalancerClientFilter(
            BalancedServices services, LoadBalancerClientFactory factory, GatewayLoadBalancerProperties properties) {
        return new RollcallLoadBalancerClientFilter(services, factory, properties);
    }

    @Bean
    @ConditionalOnBean(RollcallLoadBalancerClientFilter.class)
    AttemptEndFilter rollcallGatewayAttempt() {
        return new AttemptEndFilter();
    }

    @Bean
    @ConditionalOnBean(RollcallLoadBalancerClientFilter.class)
    LateResponseFilter rollcallGatewayLateResponses() {
        return new LateResponseFilter();
    }

    @Bean
    @ConditionalOnBean(RollcallLoadBalancerClientFilter.class)
    static WebSocketClientInjector rollcallGatewayWebSockets() {
        return new WebSocketClientInjector();
    }

    @Bean
    static HttpClientFactoryReplacement rollcallGatewayPools() {
        return new HttpClientFactoryReplacement();
    }
}
