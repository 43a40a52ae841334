package io.rollcall.spring.internal.migration;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Describes a Spring Cloud discovery client that an application used before migrating to Rollcall. A subclass
 * classifies the client's properties and translates them to {@code rollcall.*} properties. Subclasses are immutable.
 */
public abstract class OldClient {
    /** Defines how Rollcall handles a property of the old client. */
    enum Treatment {
        APPLIED,
        /** The property is ignored, which does not affect traffic, startup, deployments or security. */
        HARMLESS,
        /**
         * The property is ignored, and the documentation says what changes. A {@link LostSetting} also logs a warning.
         */
        IGNORED,
        /**
         * Rollcall does not support the property. Startup fails if the property's value changed the old client's
         * behavior.
         */
        UNSUPPORTED,
        UNKNOWN
    }

    record Keys(List<String> applied, List<String> harmless, List<String> ignored, List<String> unsupported) {}

    private final String name;
    private final String starterClass;
    private final Keys keys;

    /**
     * Creates the description of a client.
     *
     * @param name the registry's name, spelled as in the class names of its Rollcall backend
     * @param starterClass the name of the class that registers the application in the old starter
     * @param keys the property keys for each treatment
     */
    OldClient(String name, String starterClass, Keys keys) {
        this.name = name;
        this.starterClass = starterClass;
        this.keys = keys;
    }

    /** Returns the prefixes of the client's properties. */
    abstract List<String> prefixes();

    /** Returns the property keys that have the given treatment. A key that ends with {@code .*} is a map or a list. */
    final List<String> keys(Treatment treatment) {
        return switch (treatment) {
            case APPLIED -> keys.applied();
            case HARMLESS -> keys.harmless();
            case IGNORED -> keys.ignored();
            case UNSUPPORTED -> keys.unsupported();
            case UNKNOWN -> List.of();
        };
    }

    /** Returns the key that disables discovery, but not Consul Config or Nacos Config. */
    abstract String enabledKey();

    boolean isEnabled(OldSettings settings) {
        return settings.getBoolean(enabledKey(), true);
    }

    /** Returns the keys that disable only the registration if they are false. */
    abstract List<String> registrationKeys();

    /** Returns whether the old client would register the application, assuming that the client is enabled. */
    final boolean registers(OldSettings settings) {
        return registrationKeys().stream().allMatch(key -> settings.getBoolean(key, true));
    }

    /** Passes any further keys that affect whether or where the application registers to {@code check}. */
    void checkLeftoverKeys(LeftoverKeyCheck check) {}

    /** Returns whether {@code key} is an entry of one of the client's maps that the client never reads. */
    boolean isUnreadEntry(String key, OldSettings settings) {
        return false;
    }

    /** Translates the registry connection and discovery settings. */
    abstract void translateConnection(OldSettings settings, PropertyTranslation translation, MigrationReport report);

    /** Translates the settings that describe the registered instance. */
    abstract void translateInstance(OldSettings settings, PropertyTranslation translation, MigrationReport report);

    /** Returns the key of an active health check that Rollcall does not take over, or null if there is none. */
    @Nullable
    String lostHealthCheck(OldSettings settings) {
        return null;
    }

    final String scheme() {
        return name.toLowerCase(Locale.ROOT);
    }

    public final String backendClass() {
        return "io.rollcall." + scheme() + "." + name + "RegistryProvider";
    }

    final boolean hasBackend() {
        return ClassUtils.isPresent(backendClass(), null);
    }

    public final String starterClass() {
        return starterClass;
    }

    /** Returns whether the old starter is still on the class path. */
    final boolean hasStarter() {
        return ClassUtils.isPresent(starterClass, null);
    }

    /** Returns the client's properties that are set. Properties of Consul Config and Nacos Config are excluded. */
    final List<String> configuredKeys(OldSettings settings) {
        String configPrefix = "spring.cloud." + scheme() + ".config.";
        return prefixes().stream()
                .flatMap(settings::keysBelow)
                .filter(key -> !key.startsWith(configPrefix))
                .toList();
    }

    /** Returns whether the application sets a property that only the discovery client reads. */
    final boolean hasDiscoveryKeys(OldSettings settings) {
        return configuredKeys(settings).stream()
                .anyMatch(key -> key.startsWith("eureka.") || key.contains(".discovery."));
    }

    /** Returns how {@code key} is treated. The key may have any spelling that Spring Boot accepts. */
    final Treatment treatment(String key) {
        String normalizedKey = OldSettings.normalize(key);
        return Stream.of(Treatment.values())
                .filter(treatment -> Stream.concat(keys(treatment).stream(), InetUtilsSettings.keys(treatment).stream())
                        .anyMatch(pattern -> pattern.endsWith(".*")
                                ? normalizedKey.startsWith(OldSettings.normalize(pattern))
                                : normalizedKey.equals(OldSettings.normalize(pattern))))
                .findFirst()
                .orElse(Treatment.UNKNOWN);
    }

    /** Converts a comma-separated list of HTTP URLs to Rollcall registry URLs. */
    final String registryUrls(String urls, String query) {
        return Stream.of(urls.split(","))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                // If a URL has no port, add port 80 or 443 explicitly, because Rollcall's backend has a different
                // default port.
                .map(url -> url.replaceFirst("^(http://(?:.*@)?[^/:]+)(?=/|$)", "$1:80")
                                .replaceFirst("^(https://(?:.*@)?[^/:]+)(?=/|$)", "$1:443")
                                .replaceFirst("^(?:http(s?)://)?", scheme() + "$1://")
                        + query)
                .collect(Collectors.joining(","));
    }

    /**
     * Parses a table of property keys. A word that ends with a colon is the prefix of the following words. For example,
     * {@code a.b: c d} expands to {@code a.b.c} and {@code a.b.d}.
     */
    static List<String> parseKeyTable(String text) {
        Stream.Builder<String> keys = Stream.builder();
        String prefix = "";
        for (String word : text.strip().split("\\s+", -1)) {
            if (word.endsWith(":")) {
                prefix = word.replace(':', '.');
            } else {
                keys.add(prefix + word);
            }
        }
        return keys.build().toList();
    }

    @Override
    public final String toString() {
        return name;
    }
}
