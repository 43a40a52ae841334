package io.rollcall.spring.internal.call;

import org.jspecify.annotations.Nullable;

/**
 * The load balancer hint of a service, from {@code spring.cloud.loadbalancer.hint.<service>}. This record is immutable.
 *
 * @param header the name of the request header that overrides the hint
 * @param value the configured hint
 */
public record Hint(String header, String value) {
    static final String DEFAULT = "default";
    static final Hint NONE = new Hint("", DEFAULT);

    /**
     * Returns the configured hint if {@code name} is the hint header. Returns null for other names, or if no hint is
     * configured.
     */
    @Nullable
    String attribute(String name) {
        return !value.equals(DEFAULT) && name.equalsIgnoreCase(header) ? value : null;
    }
}
