package io.rollcall.spring.autoconfigure;

import io.rollcall.spring.internal.registration.ShutdownAnnouncement;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.server.WebFilter;

/** Adds the {@link ShutdownAnnouncement} to all responses, including those that a later filter writes. */
@Configuration(proxyBeanMethods = false)
class ShutdownAnnouncementConfiguration {

    @Bean
    ShutdownAnnouncement rollcallShutdownAnnouncement() {
        return new ShutdownAnnouncement();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FilterRegistrationBean.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlets {

        @Bean
        FilterRegistrationBean<Filter> rollcallShutdownFilter(ShutdownAnnouncement announcement) {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
                if (response instanceof HttpServletResponse httpResponse) {
                    announcement.addTo(httpResponse::setHeader);
                }
                chain.doFilter(request, response);
            });
            registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return registration;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebFilter.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class WebFlux {

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        WebFilter rollcallShutdownWebFilter(ShutdownAnnouncement announcement) {
            return (exchange, chain) -> {
                announcement.addTo(exchange.getResponse().getHeaders()::set);
                return chain.filter(exchange);
            };
        }
    }
}
