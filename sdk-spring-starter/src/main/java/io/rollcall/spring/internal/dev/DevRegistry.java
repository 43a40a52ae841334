package io.rollcall.spring.internal.dev;

import io.rollcall.InternalRollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.spring.InvalidSettingException;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * An in-process registry for development. This interface avoids references to rollcall-mock-registry, which is an
 * optional dependency.
 */
public interface DevRegistry {
    /** The Maven coordinates of the library that provides the development registry. */
    String ARTIFACT = "io.rollcall:rollcall-mock-registry";

    URI start();

    /**
     * Starts the development registry if it is needed, and sets its URL on the builder. By default, the development
     * registry starts only if no other registry is configured.
     *
     * <p>This check runs at startup instead of in a bean condition. With AOT processing, Spring evaluates bean
     * conditions at build time, before the runtime configuration is known.
     *
     * @param enabled the value of {@code rollcall.dev-registry.enabled}, or null if the property is not set
     * @param registry the development registry, or null if its library is missing
     */
    static void apply(@Nullable Boolean enabled, @Nullable DevRegistry registry, RollcallBuilder builder) {
        boolean hasRegistry = InternalRollcall.settings(builder).hasRegistry();
        if (Boolean.TRUE.equals(enabled)) {
            builder.registry(requireUsable(registry, hasRegistry).start().toString());
        } else if (enabled == null && registry != null && !hasRegistry) {
            builder.registry(registry.start().toString());
        }
    }

    private static DevRegistry requireUsable(@Nullable DevRegistry registry, boolean hasRegistry) {
        if (registry == null) {
            throw new InvalidSettingException(
                    "rollcall.dev-registry.enabled",
                    "true (expected: false unless " + ARTIFACT + " is on the class path)",
                    "Add " + ARTIFACT + " to the dependencies, or remove the property.");
        }
        if (hasRegistry) {
            throw new InvalidSettingException(
                    "rollcall.dev-registry.enabled",
                    "true (expected: false if a RollcallBuilderCustomizer sets a registry)",
                    "Remove rollcall.dev-registry.enabled, or set the registry with rollcall.registry instead of"
                            + " the customizer.");
        }
        return registry;
    }
}
