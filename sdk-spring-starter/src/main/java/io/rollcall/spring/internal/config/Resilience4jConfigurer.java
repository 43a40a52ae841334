package io.rollcall.spring.internal.config;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallProperties;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;

/**
 * Applies the {@code rollcall.resilience4j.*} properties. The application's resilience4j registries are looked up only
 * if a property needs them.
 */
public final class Resilience4jConfigurer {
    private static final String PREFIX = "rollcall.resilience4j.";
    private static final String ADD_STARTER_ADVICE = "Add resilience4j's Spring Boot starter, or remove the property.";
    private static final double JITTER = 0.66;

    private Resilience4jConfigurer() {}

    public static void apply(RollcallProperties.Resilience4j properties, BeanFactory beans, RollcallBuilder builder) {
        if (properties.useApplicationRegistries()) {
            CircuitBreakerRegistry breakers =
                    beans.getBeanProvider(CircuitBreakerRegistry.class).getIfAvailable();
            RetryRegistry retries = beans.getBeanProvider(RetryRegistry.class).getIfAvailable();
            if (breakers == null && retries == null) {
                throw new InvalidSettingException(
                        PREFIX + "use-application-registries",
                        "true (expected: false without a CircuitBreakerRegistry or RetryRegistry bean)",
                        ADD_STARTER_ADVICE);
            }
            Optional.ofNullable(breakers).ifPresent(builder::publishCircuitBreakersTo);
            Optional.ofNullable(retries).ifPresent(builder::publishRetriesTo);
        }
        properties.circuitBreakerConfigs().forEach((service, name) -> {
            String property = PREFIX + "circuit-breaker-configs." + service;
            PropertyApplier.apply(
                    property,
                    requireBreakerConfig(property, name, beans),
                    config -> builder.circuitBreaker(service, config));
        });
        PropertyApplier.apply(
                PREFIX + "registry-retry",
                properties.registryRetry(),
                retry -> builder.registryRetry(toRetryConfig(retry)));
    }

    private static CircuitBreakerConfig requireBreakerConfig(String property, String name, BeanFactory beans) {
        return Optional.ofNullable(
                        beans.getBeanProvider(CircuitBreakerRegistry.class).getIfAvailable())
                .orElseThrow(() -> new InvalidSettingException(
                        property,
                        "\"" + name + "\" (expected: not set without a CircuitBreakerRegistry bean)",
                        ADD_STARTER_ADVICE))
                .getConfiguration(name)
                .orElseThrow(() -> new InvalidSettingException(
                        property,
                        "\"" + name + "\" (expected: a name in resilience4j.circuitbreaker.configs)",
                        "Correct " + property + "."));
    }

    private static RetryConfig toRetryConfig(RollcallProperties.RegistryRetry properties) {
        if (properties.maxAttempts() < 1) {
            throw invalidRetrySetting("max-attempts", properties.maxAttempts() + " (expected: >= 1)");
        }
        if (properties.waitDuration().toMillis() < 1) {
            throw invalidRetrySetting(
                    "wait-duration", DurationFormat.of(properties.waitDuration()) + " (expected: >= 1 ms)");
        }
        return RetryConfig.custom()
                .maxAttempts(properties.maxAttempts())
                .intervalFunction(IntervalFunction.ofRandomized(properties.waitDuration(), JITTER))
                .build();
    }

    private static InvalidSettingException invalidRetrySetting(String key, String problem) {
        String property = PREFIX + "registry-retry." + key;
        return new InvalidSettingException(property, problem, "Correct " + property + ".");
    }
}
