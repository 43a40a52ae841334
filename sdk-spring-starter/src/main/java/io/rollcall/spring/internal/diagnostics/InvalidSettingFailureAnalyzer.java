package io.rollcall.spring.internal.diagnostics;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.config.PropertyPrecedence;
import io.rollcall.spring.internal.config.UnknownPropertyReporter;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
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
        String location = PropertyPrecedence.of(Binder.get(environment)).describeOrigin(cause.property());
        String warnings = new UnknownPropertyReporter(environment)
                .warnings().stream()
                        .filter(warning -> !warning.startsWith(cause.property() + ":"))
                        .map("\n\n"::concat)
                        .collect(Collectors.joining());
        return new FailureAnalysis(cause.getMessage() + location + warnings, cause.nextStep(), cause);
    }
}
