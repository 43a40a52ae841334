package io.rollcall.spring;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Disables Spring Boot's tracing, except for the tracer that {@code test.tracer} names: {@code brave} or
 * {@code opentelemetry}.
 */
public final class OptionalTracers implements AutoConfigurationImportFilter, EnvironmentAware {
    private String tracer = "";

    @Override
    public void setEnvironment(Environment environment) {
        tracer = environment.getProperty("test.tracer", "");
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            matches[i] = classes[i] == null || isEnabled(classes[i].toLowerCase(Locale.ROOT));
        }
        return matches;
    }

    private boolean isEnabled(String className) {
        if (className.contains("brave") || className.contains("opentelemetry")) {
            return !tracer.isEmpty() && className.contains(tracer);
        }
        return !tracer.isEmpty() || !className.contains(".tracing.");
    }
}
