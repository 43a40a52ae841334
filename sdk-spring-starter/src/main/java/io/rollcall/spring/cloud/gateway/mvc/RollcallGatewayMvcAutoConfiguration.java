package io.rollcall.spring.cloud.gateway.mvc;

import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.internal.call.AbortableFactories;
import io.rollcall.spring.internal.call.BalancedServices;
import jakarta.servlet.DispatcherType;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cloud.gateway.server.mvc.GatewayServerMvcAutoConfiguration;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.web.servlet.HandlerExceptionResolver;

/**
 * Makes Rollcall balance and retry the routes of Spring Cloud Gateway Server MVC that use {@code lb://} or the
 * {@code lb} filter. Each attempt is sent through the application's {@link ProxyExchange}.
 *
 * <p>A servlet filter that wraps the request's stream needs an order. If a gateway filter changes the target after
 * {@code lb}, or routes WebSockets itself, the call gets no timeouts or retries from Rollcall.
 */
@AutoConfiguration(after = {RollcallLoadBalancerAutoConfiguration.class, GatewayServerMvcAutoConfiguration.class})
@ConditionalOnClass({ProxyExchange.class, FilterRegistrationBean.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean({BalancedServices.class, ProxyExchange.class})
final class RollcallGatewayMvcAutoConfiguration {

    @Bean
    MvcGatewayCallStarter rollcallMvcGatewayCalls() {
        return new MvcGatewayCallStarter();
    }

    @Bean
    FailedCallResolver rollcallFailedCallResolver(ObjectProvider<HandlerExceptionResolver> resolvers) {
        return new FailedCallResolver(resolvers);
    }

    @Bean
    static BeanPostProcessor rollcallProxyExchangePostProcessor() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof ProxyExchange exchange ? new RollcallProxyExchange(exchange) : bean;
            }
        };
    }

    /** A ProxyExchange hides its request factory, so every factory that it may get is prepared for timeouts. */
    @Bean
    static BeanPostProcessor rollcallRequestFactoryPostProcessor() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof ClientHttpRequestFactory factory) {
                    AbortableFactories.prepare(factory);
                }
                return bean instanceof HttpComponentsClientHttpRequestFactoryBuilder builder
                        ? builder.withCustomizer(AbortableFactories::prepare)
                        : bean;
            }
        };
    }

    /**
     * Registers the filter that tracks whether the request body has been read. This filter must run last, because other
     * filters, such as Gateway's form filter, replace the request body.
     */
    @Bean
    FilterRegistrationBean<MvcGatewayFilter> rollcallMvcGatewayFilter() {
        FilterRegistrationBean<MvcGatewayFilter> registration = new FilterRegistrationBean<>(new MvcGatewayFilter());
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ERROR);
        return registration;
    }
}
