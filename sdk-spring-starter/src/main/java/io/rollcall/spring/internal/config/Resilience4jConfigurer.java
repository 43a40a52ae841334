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
    private static final String ADD_STARTER = "Add resilience4j's Spring Boot starter, or remove the property.";
    private static final double JITTER = 0.66;

    private Resilience4jConfigurer() {}

    public static void apply(RollcallProperties.Resilience4j from, BeanFactory beans, RollcallBuilder to) {
        if (from.useApplicationRegistries()) {
            CircuitBreakerRegistry breakers =
                    beans.getBeanProvider(CircuitBreakerRegistry.class).getIfAvailable();
            RetryRegistry retries = beans.getBeanProvider(RetryRegistry.class).getIfAvailable();
            if (breakers == null && retries == null) {
                throw new InvalidSettingException(
                        PREFIX + "use-application-registries",
                        "true (expected: false without a CircuitBreakerRegistry or RetryRegistry bean)",
                        ADD_STARTER);
            }
            Optional.ofNullable(breakers).ifPresent(to::publishCircuitBreakersTo);
            Optional.ofNullable(retries).ifPresent(to::publishRetriesTo);
        }
        from.circuitBreakerConfigs().forEach((service, name) -> {
            String property = PREFIX + "circuit-breaker-configs." + service;
            PropertyApplier.apply(
                    property,
                    requireBreakerConfig(property, name, beans),
                    config -> to.circuitBreaker(service, config));
        });
        PropertyApplier.apply(
                PREFIX + "registry-retry", from.registryRetry(), retry -> to.registryRetry(config(retry)));
    }

    private static CircuitBreakerConfig requireBreakerConfig(String property, String name, BeanFactory beans) {
        return Optional.ofNullable(
                        beans.getBeanProvider(CircuitBreakerRegistry.class).getIfAvailable())
                .orElseThrow(() -> new InvalidSettingException(
                        property,
                        "\"" + name + "\" (expected: not set without a CircuitBreakerRegistry bean)",
                        ADD_STARTER))
                .getConfiguration(name)
                .orElseThrow(() -> new InvalidSettingException(
                        property,
                        "\"" + name + "\" (expected: a name in resilience4j.circuitbreaker.configs)",
                        "Correct " + property + "."));
    }

    private static RetryConfig config(RollcallProperties.RegistryRetry from) {
        if (from.maxAttempts() < 1) {
            throw invalid("max-attempts", from.maxAttempts() + " (expected: >= 1)");
        }
        if (from.waitDuration().toMillis() < 1) {
            throw invalid("wait-duration", DurationFormat.of(from.waitDuration()) + " (expected: >= 1 ms)");
        }
        return RetryConfig.custom()
                .maxAttempts(from.maxAttempts())
                .intervalFunction(IntervalFunction.ofRandomized(from.waitDuration(), JITTER))
                .build();
    }

    private static InvalidSettingException invalid(String key, String problem) {
        String property = PREFIX + "registry-retry." + key;
        return new InvalidSettingException(property, problem, "Correct " + property + ".");
    }
}
