package io.rollcall.spring.internal.config;

import io.rollcall.rules.internal.Suggestion;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A variable or property that resembles a setting whose loss would drop a restriction or a timeout. A key that a
 * property names in a placeholder is the application's own, and never a near miss.
 *
 * @param key the name of the variable or property
 * @param setting the setting that was probably meant
 */
record NearMiss(String key, ConfigurationPropertyName setting) {
    private static final List<ConfigurationPropertyName> PROTECTED_SETTINGS = Stream.of(
                    "defaults", "services", "allowed-networks", "service-tls", "tls", "instance.env")
            .map(name -> ConfigurationPropertyName.of("rollcall." + name))
            .toList();

    private static final Pattern NATURAL_NAME = Pattern.compile("(?i)ROLLCALL_(DEFAULT|SERVICE)_.*");
    private static final Pattern RESTRICTION = Pattern.compile("rollcall\\.service-tls\\..*|.*\\.require(\\..*)?");

    /** Returns the near miss for a key that sets nothing, or empty if the key resembles no protected setting. */
    static Optional<NearMiss> of(String key, Environment environment) {
        return KnownProperty.findIntendedSettings(key)
                .filter(name -> PROTECTED_SETTINGS.stream()
                        .anyMatch(prefix -> prefix.equals(name) || prefix.isAncestorOf(name)))
                .findFirst()
                .filter(_ -> !isPlaceholder(key, environment))
                .map(name -> new NearMiss(key, name));
    }

    static List<NearMiss> findInVariables(Environment environment) {
        return sources(environment)
                .map(ConfigurationPropertySource::getUnderlyingSource)
                .filter(SystemEnvironmentPropertySource.class::isInstance)
                .flatMap(source -> Stream.of(((SystemEnvironmentPropertySource) source).getPropertyNames()))
                .filter(variable -> !KnownProperty.isSetting(variable))
                .flatMap(variable -> of(variable, environment).stream())
                .toList();
    }

    /** Returns whether one wrong, missing or extra character, or two swapped ones, make the whole difference. */
    boolean isOneTypoAway() {
        return Suggestion.distance(lettersAndDigits(key), lettersAndDigits(setting.toString())) <= 1;
    }

    /**
     * Returns whether the application may well have chosen this name, such as {@code ROLLCALL_TLS_CA_BUNDLE} or
     * {@code ROLLCALL_DEFAULT_TIMEOUT}, and read it in code. That is too unlikely for a typo in a restriction.
     */
    boolean mayBeOwnVariable() {
        return !isOneTypoAway()
                || (NATURAL_NAME.matcher(key).matches()
                        && !RESTRICTION.matcher(setting.toString()).matches());
    }

    private static String lettersAndDigits(String name) {
        return name.replaceAll("\\P{Alnum}", "");
    }

    private static boolean isPlaceholder(String key, Environment environment) {
        Pattern placeholder = Pattern.compile(Pattern.quote("${" + withoutSeparators(key)) + "[:}]");
        return sources(environment)
                .flatMap(source -> source instanceof IterableConfigurationPropertySource names
                        ? names.stream().map(source::getConfigurationProperty)
                        : Stream.empty())
                .filter(Objects::nonNull)
                .map(property -> withoutSeparators(property.getValue().toString()))
                .anyMatch(placeholder.asPredicate());
    }

    private static Stream<ConfigurationPropertySource> sources(Environment environment) {
        return StreamSupport.stream(
                ConfigurationPropertySources.get(environment).spliterator(), false);
    }

    private static String withoutSeparators(String text) {
        return text.replaceAll("[-._]", "").toLowerCase(Locale.ROOT);
    }
}
