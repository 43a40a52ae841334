package io.rollcall.spring.internal.config;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds the services that environment variables configure. A variable cannot contain a dash, so it calls
 * {@code user-service} either {@code USERSERVICE} or {@code USER_SERVICE}.
 */
public final class ServiceVariables {
    private static final String SETTING =
            KnownProperty.policyKeys().map(key -> key.replace("-", "_?")).collect(Collectors.joining("|"));
    /** Matches the service's name, up to the first word that starts a setting of a policy. */
    private static final Pattern VARIABLE =
            Pattern.compile("(?i)ROLLCALL_SERVICES_([A-Z0-9]+(?:_[A-Z0-9]+)*?)_(" + SETTING + ")(_.*)?");

    private ServiceVariables() {}

    /** Names the services with underscores to Spring's binder, which then finds their variables itself. */
    public static void declareServices(ConfigurableEnvironment environment) {
        Map<String, Object> declarations = findNames(environment)
                .filter(name -> name.contains("-"))
                .collect(Collectors.toMap(ConfiguredPolicies::policyName, name -> ""));
        if (!declarations.isEmpty()) {
            environment.getPropertySources().addLast(new MapPropertySource("rollcallServiceVariables", declarations));
        }
    }

    /** Returns the names from which the variables may have dropped dashes. */
    public static Set<String> namesWithoutDashes(ConfigurableEnvironment environment) {
        return findNames(environment).filter(name -> !name.contains("-")).collect(Collectors.toSet());
    }

    private static Stream<String> findNames(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(SystemEnvironmentPropertySource.class::isInstance)
                .flatMap(source -> Stream.of(((SystemEnvironmentPropertySource) source).getPropertyNames()))
                .map(VARIABLE::matcher)
                .filter(Matcher::matches)
                .map(variable -> variable.group(1).toLowerCase(Locale.ROOT).replace('_', '-'))
                .distinct();
    }
}
