package io.rollcall.spring;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/**
 * The Spring Cloud client of a registry that an application used before Rollcall. It says how each of the client's keys
 * is treated, and translates the settings to {@code rollcall.*}. Immutable.
 */
abstract class OldClient {
    /** What Rollcall does with a key. */
    enum Treatment {
        APPLIED,
        /** Ignoring the key changes neither the registered address, nor the called instances, nor security. */
        HARMLESS,
        /** Startup fails if the key has a value that had an effect on the old client. */
        UNSUPPORTED,
        UNKNOWN
    }

    private final String name;
    private final String autoRegistration;

    /**
     * @param name the registry's name, as in the class names of its backend
     * @param autoRegistration the name of the class with which the old starter registers
     */
    OldClient(String name, String autoRegistration) {
        this.name = name;
        this.autoRegistration = autoRegistration;
    }

    /** Returns the prefixes of the client's keys. */
    abstract List<String> prefixes();

    /** Returns the keys that have this treatment. A key that ends with {@code .*} is a map or a list. */
    abstract List<String> keys(Treatment treatment);

    abstract boolean isEnabled(OldSettings settings);

    /** Returns whether the settings let the client register, provided that it is enabled. */
    abstract boolean registers(OldSettings settings);

    /** Translates the settings for the connection to the registry and for discovery. */
    abstract void translateConnection(OldSettings from, Translation to);

    /** Translates the settings that describe the registered instance. */
    abstract void translateInstance(OldSettings from, Translation to);

    final String scheme() {
        return name.toLowerCase(Locale.ROOT);
    }

    final String backendClass() {
        return "io.rollcall." + scheme() + "." + name + "RegistryProvider";
    }

    final boolean hasBackend() {
        return ClassUtils.isPresent(backendClass(), null);
    }

    final String starterClass() {
        return autoRegistration;
    }

    /** Returns whether the old starter is still on the class path. */
    final boolean hasStarter() {
        return ClassUtils.isPresent(autoRegistration, null);
    }

    /** Returns the keys that are set, except those of Consul Config and Nacos Config. */
    final List<String> setKeys(OldSettings settings) {
        String config = "spring.cloud." + scheme() + ".config.";
        return prefixes().stream()
                .flatMap(settings::keysBelow)
                .filter(key -> !key.startsWith(config))
                .toList();
    }

    /** Returns whether a key is set that only the discovery client reads. */
    final boolean hasDiscoveryKeys(OldSettings settings) {
        return setKeys(settings).stream().anyMatch(key -> key.startsWith("eureka.") || key.contains(".discovery."));
    }

    /** Returns how {@code key} is treated. The key may have any spelling that Spring Boot accepts. */
    final Treatment treatment(String key) {
        String plain = OldSettings.plain(key);
        return Stream.of(Treatment.APPLIED, Treatment.HARMLESS, Treatment.UNSUPPORTED)
                .filter(treatment -> Stream.concat(keys(treatment).stream(), InetUtilsSettings.keys(treatment).stream())
                        .anyMatch(known -> known.endsWith(".*")
                                ? plain.startsWith(OldSettings.plain(known))
                                : plain.equals(OldSettings.plain(known))))
                .findFirst()
                .orElse(Treatment.UNKNOWN);
    }

    /** Converts HTTP URLs, separated by commas, to URLs of this registry's backend. */
    final String registryUrls(String urls, String query) {
        return Stream.of(urls.split(","))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                // The backend's default port is not that of HTTP.
                .map(url -> url.replaceFirst("^(http://(?:.*@)?[^/:]+)(?=/|$)", "$1:80")
                                .replaceFirst("^(https://(?:.*@)?[^/:]+)(?=/|$)", "$1:443")
                                .replaceFirst("^(?:http(s?)://)?", scheme() + "$1://")
                        + query)
                .collect(Collectors.joining(","));
    }

    /**
     * Parses a table of keys. A word that ends with a colon is the prefix of the words that follow: {@code a.b: c d} is
     * {@code a.b.c} and {@code a.b.d}.
     */
    static List<String> table(String text) {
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
