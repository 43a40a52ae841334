package io.rollcall.spring.internal.call;

import io.rollcall.Rollcall;
import java.util.List;
import java.util.Locale;

/** The kinds of registry that the starter treats specially, mostly in order to behave like their official starters. */
public enum RegistryKind {
    CONSUL,
    EUREKA,
    NACOS,
    ZOOKEEPER,
    /** A list of instances in the URL or in a file, which needs no server. */
    LIST,
    OTHER;

    /** Returns the kind of the registry with the given URL, or with the given comma-separated URLs. */
    public static RegistryKind of(String url) {
        String scheme = url.split(":", 2)[0];
        return switch (scheme.toLowerCase(Locale.ROOT)) {
            case "consul", "consuls" -> CONSUL;
            case "eureka", "eurekas" -> EUREKA;
            case "nacos", "nacoss" -> NACOS;
            case "zookeeper" -> ZOOKEEPER;
            case "static", "file" -> LIST;
            default -> OTHER;
        };
    }

    public static RegistryKind ofPrimary(Rollcall rollcall) {
        return rollcall.discoveryRegistries().stream()
                .findFirst()
                .map(RegistryKind::of)
                .orElse(OTHER);
    }

    /** Returns the kinds of all registries that are used for discovery, apart from the fallback. */
    public static List<RegistryKind> ofAll(Rollcall rollcall) {
        return rollcall.registriesWithoutFallback().stream()
                .map(RegistryKind::of)
                .toList();
    }

    /**
     * Returns whether the official starter reports instances without a scheme. Its users rely on the URL of a call for
     * TLS, because Spring's balancer would replace {@code https} with an instance's scheme {@code http}.
     */
    public boolean omitsScheme() {
        return this == CONSUL || this == ZOOKEEPER;
    }
}
