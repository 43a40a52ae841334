package io.rollcall.spring.internal.diagnostics;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.config.UnknownPropertyReporter;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.Environment;

/**
 * Explains an {@link InvalidSettingException}, including the file and line that set the property. The report also lists
 * unknown properties, because one of them may be a misspelling of a missing property.
 */
public final class InvalidSettingFailureAnalyzer extends AbstractFailureAnalyzer<InvalidSettingException> {
    private final Environment environment;

    public InvalidSettingFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, InvalidSettingException cause) {
        Origin origin = findOrigin(cause.property());
        String location = origin == null ? "" : " (set in " + origin + ")";
        String warnings = new UnknownPropertyReporter(environment)
                .warnings().stream().map("\n\n"::concat).collect(Collectors.joining());
        return new FailureAnalysis(cause.getMessage() + location + warnings, cause.nextStep(), cause);
    }

    private @Nullable Origin findOrigin(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
        return StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .map(source -> source.getConfigurationProperty(name))
                .filter(Objects::nonNull)
                .map(Origin::from)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
