package io.rollcall.spring.health;

import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.health.registry.ReactiveHealthContributorRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/**
 * Auto-configuration that makes the registered status depend on the health indicators listed in
 * {@code rollcall.registration.health-indicators}.
 *
 * @since 0.1
 */
@AutoConfiguration(
        after = {RollcallRegistrationAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class})
@ConditionalOnClass(HealthContributorRegistry.class)
@ConditionalOnBean(RollcallRegistration.class)
public final class RollcallHealthChecksAutoConfiguration {

    RollcallHealthChecksAutoConfiguration() {}

    @Bean
    IndicatorChecks rollcallIndicatorChecks(
            RollcallProperties properties,
            ObjectProvider<Indicators> indicators,
            ObjectProvider<ApplicationAvailability> availability) {
        return new IndicatorChecks(properties.registration().healthIndicators(), indicators, availability);
    }

    @Bean
    @ConditionalOnBean(HealthContributorRegistry.class)
    Indicators rollcallIndicators(HealthContributorRegistry registry) {
        return () -> Contributors.in(registry);
    }

    /** Adds the reactive health indicators. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Mono.class)
    static class ReactiveIndicatorsConfiguration {

        @Bean
        @ConditionalOnBean(ReactiveHealthContributorRegistry.class)
        Indicators rollcallReactiveIndicators(ReactiveHealthContributorRegistry registry) {
            return () -> Contributors.in(registry);
        }
    }

    /** A source of health indicators. */
    @FunctionalInterface
    interface Indicators {
        Map<String, HealthContributor> byName();
    }
}
