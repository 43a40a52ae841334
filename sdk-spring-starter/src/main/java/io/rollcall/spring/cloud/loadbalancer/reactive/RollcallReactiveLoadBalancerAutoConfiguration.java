package io.rollcall.spring.cloud.loadbalancer.reactive;

import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.BuilderProxy;
import io.rollcall.spring.internal.call.LoadBalancedBeans;
import java.util.Comparator;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.reactive.DeferringLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.Ordered;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;

/**
 * Makes Rollcall balance and retry the calls of {@code @LoadBalanced} WebClients, and of HTTP service groups that use
 * WebClient.
 */
@AutoConfiguration(
        after = RollcallLoadBalancerAutoConfiguration.class,
        before = ReactorLoadBalancerClientAutoConfiguration.class)
@ConditionalOnClass({WebClient.class, ReactorLoadBalancerExchangeFilterFunction.class})
@ConditionalOnBean(BalancedServices.class)
final class RollcallReactiveLoadBalancerAutoConfiguration {

    /**
     * Creates the load balancing filter, unless the application defines its own. Spring Cloud's retrying filter remains
     * available for excluded services.
     */
    @Bean
    @Primary
    @ConditionalOnMissingBean(LoadBalancedExchangeFilterFunction.class)
    RollcallExchangeFilterFunction rollcallExchangeFilterFunction(
            BalancedServices services,
            ReactiveLoadBalancer.Factory<ServiceInstance> factory,
            ObjectProvider<LoadBalancerClientRequestTransformer> transformers,
            ObjectProvider<LoadBalancedExchangeFilterFunction> filters) {
        return new RollcallExchangeFilterFunction(
                services,
                factory,
                transformers.orderedStream().toList(),
                () -> filters.stream()
                        .filter(filter -> !(filter instanceof RollcallExchangeFilterFunction))
                        .findFirst()
                        .orElse(null));
    }

    @Bean
    @ConditionalOnBean(RollcallExchangeFilterFunction.class)
    static LoadBalancedBeans<WebClient.Builder> rollcallLoadBalancedWebClients(ListableBeanFactory beans) {
        return new LoadBalancedBeans<>(
                WebClient.Builder.class,
                beans,
                builder -> BuilderProxy.of(WebClient.Builder.class, builder, new BuilderProxy.Hooks<>() {
                    @Override
                    public WebClient.Builder beforeBuild(WebClient.Builder delegate) {
                        return moveBalancerToEnd(delegate.clone());
                    }
                }));
    }

    /** Moves the load balancing filter to the end, so that the application's filters run once per call. */
    private static WebClient.Builder moveBalancerToEnd(WebClient.Builder builder) {
        return builder.filters(filters ->
                filters.sort(Comparator.comparing(DeferringLoadBalancerExchangeFilterFunction.class::isInstance)));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClientHttpServiceGroupConfigurer.class)
    static class ServiceGroups {
        @Bean
        WebClientHttpServiceGroupConfigurer rollcallFilterOrderOfGroups() {
            return new WebClientHttpServiceGroupConfigurer() {
                @Override
                public void configureGroups(Groups<WebClient.Builder> groups) {
                    groups.forEachClient((group, builder) -> moveBalancerToEnd(builder));
                }

                @Override
                public int getOrder() {
                    return Ordered.LOWEST_PRECEDENCE;
                }
            };
        }
    }
}
