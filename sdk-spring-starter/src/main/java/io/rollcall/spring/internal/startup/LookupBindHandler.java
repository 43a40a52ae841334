package io.rollcall.spring.internal.startup;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.StringUtils;

/**
 * Binds properties for the config server lookup, when the environment is neither decrypted nor complete. A value that
 * cannot be converted counts as not set, because its placeholder may refer to the config server. If the value stays
 * invalid, the application's own binding reports it.
 */
final class LookupBindHandler extends IgnoreErrorsBindHandler {
    private static final String CIPHER_PREFIX = "{cipher}";

    /** The lookup skips these settings, because they could open a connection, resolve a name or log a warning. */
    private static final Set<String> SKIPPED_SETTINGS =
            Set.of("rollcall.also-register-in", "rollcall.instance", "rollcall.probes");

    /**
     * The lookup omits the unresolved values of these settings. Any other string stays as it is, so that an unresolved
     * address fails the lookup instead of becoming the old client's default, which is localhost.
     */
    private static final Set<String> OPTIONAL_SETTINGS = Set.of(
            "rollcall.also-discover-from",
            "rollcall.fallback",
            "rollcall.token",
            "rollcall.token-file",
            "rollcall.service-tls.secure-services",
            "spring.cloud.consul.discovery.consistency-mode",
            "spring.cloud.consul.discovery.tags",
            "spring.cloud.nacos.discovery.cluster-name");

    private final BindHandler decryptor;

    /** Creates a handler that passes encrypted strings to Spring Cloud's {@code decryptor}. */
    LookupBindHandler(BindHandler decryptor) {
        this.decryptor = decryptor;
    }

    /** Returns whether a bound value is blank, still has a placeholder, or is still encrypted. */
    static boolean isUnresolved(Object value) {
        String text = value.toString();
        return text.isBlank() || text.contains("${") || text.contains(CIPHER_PREFIX);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        return SKIPPED_SETTINGS.contains(name.toString()) ? null : target;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        boolean isOptional = OPTIONAL_SETTINGS.contains(name.toString());
        if (result instanceof List<?> items) {
            return items.stream()
                    .flatMap(item -> decryptItem(name, context, item))
                    .filter(item -> !(isOptional && isUnresolved(item)))
                    .toList();
        }
        Object value = isEncrypted(result) ? decrypt(name, context, result.toString()) : result;
        return isOptional && isUnresolved(value) ? null : value;
    }

    /** Splits the decrypted item, because Spring Boot could not see the commas of an encrypted list. */
    private Stream<?> decryptItem(ConfigurationPropertyName name, BindContext context, Object item) {
        return isEncrypted(item)
                ? Stream.of(StringUtils.tokenizeToStringArray(decrypt(name, context, item.toString()), ","))
                : Stream.of(item);
    }

    /** Returns {@code ciphertext} itself if it cannot be decrypted. Spring Cloud logs that failure. */
    private String decrypt(ConfigurationPropertyName name, BindContext context, String ciphertext) {
        try {
            Object result = decryptor.onSuccess(name, Bindable.of(String.class), context, ciphertext);
            // With encrypt.fail-on-error=false, a failure gives an empty string.
            return result instanceof String plaintext && !plaintext.isEmpty() ? plaintext : ciphertext;
        } catch (IllegalStateException e) {
            return ciphertext; // The key may be in a profile that is not active yet.
        }
    }

    private static boolean isEncrypted(Object value) {
        return value instanceof String text && text.startsWith(CIPHER_PREFIX);
    }
}
