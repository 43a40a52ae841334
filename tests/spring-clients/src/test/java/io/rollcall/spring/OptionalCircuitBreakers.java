package io.rollcall.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Disables the auto-configuration of resilience4j unless {@code test.circuit-breakers} is true. Spring Cloud would
 * otherwise wrap every HTTP service client in a circuit breaker with a time limit.
 */
public final class OptionalCircuitBreakers implements AutoConfigurationImportFilter, EnvironmentAware {
    private boolean enabled;

    @Override
    public void setEnvironment(Environment environment) {
        enabled = environment.getProperty("test.circuit-breakers", Boolean.class, false);
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            matches[i] = enabled || classes[i] == null || !classes[i].contains(".resilience4j.");
        }
        return matches;
    }
}
