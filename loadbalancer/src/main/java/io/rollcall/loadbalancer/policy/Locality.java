package io.rollcall.loadbalancer.policy;

import io.rollcall.model.internal.NullChecks;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configures zone-aware routing. Calls stay in the caller's zone as long as that zone has enough capacity. Excess calls
 * go to zones with spare capacity. Rollcall uses Envoy's algorithm, and treats instance weights as capacity.
 *
 * <p>Use this setting if several zones share the load of a service. To send all calls to one zone until it has no
 * instances left, use {@link ServicePolicy.Builder#prefer} instead. This class is immutable and thread-safe.
 *
 * <p>Rollcall counts the callers among the instances of the caller's own service, including those of a second registry.
 * If that service is unknown, each zone is assumed to have the same number. Except with {@code auto}, zones are ignored
 * for a service with fewer than {@code min-instances} eligible instances. With few instances per zone, the load is
 * spread less evenly.
 *
 * @since 0.1
 */
public final class Locality {
    /** This is also Envoy's default. */
    private static final int DEFAULT_MIN_INSTANCES = 6;

    private static final Locality DISABLED = new Locality(null, DEFAULT_MIN_INSTANCES, List.of());

    private final @Nullable String zone;
    private final int minInstances;
    private final List<String> fallback;

    private Locality(@Nullable String zone, int minInstances, List<String> fallback) {
        this.zone = zone;
        this.minInstances = minInstances;
        this.fallback = List.copyOf(fallback);
    }

    /** Returns settings that ignore zones. This is the default. */
    public static Locality disabled() {
        return DISABLED;
    }

    /**
     * Enables zone-aware routing for a caller in {@code zone}, if the service has at least 6 eligible instances.
     *
     * @throws IllegalArgumentException if {@code zone} is empty
     */
    public static Locality ofZone(String zone) {
        return builder().zone(zone).build();
    }

    /**
     * Enables zone-aware routing for a caller in {@code zone}, regardless of the number of instances. If {@code zone}
     * is null or blank, as on older Kubernetes versions, zone-aware routing is disabled.
     */
    public static Locality auto(@Nullable String zone) {
        return zone == null || zone.isBlank()
                ? disabled()
                : builder().zone(zone).minInstances(0).build();
    }

    /** Returns a new builder, on which you must set a zone. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.zone = zone;
        builder.minInstances = minInstances;
        builder.fallback = fallback;
        return builder;
    }

    /** Returns whether zone-aware routing is enabled. */
    public boolean isEnabled() {
        return zone != null;
    }

    /** Returns the caller's zone, or null if zone-aware routing is disabled. */
    public @Nullable String zone() {
        return zone;
    }

    /** Returns the minimum number of eligible instances for zone-aware routing to apply. */
    public int minInstances() {
        return minInstances;
    }

    /** Returns an unmodifiable list of the zones that receive excess calls first, each up to its spare capacity. */
    public List<String> fallback() {
        return fallback;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Locality that
                && Objects.equals(zone, that.zone)
                && minInstances == that.minInstances
                && fallback.equals(that.fallback);
    }

    @Override
    public int hashCode() {
        return Objects.hash(zone, minInstances, fallback);
    }

    @Override
    public String toString() {
        return isEnabled() ? "in " + zone + ", from " + minInstances + " instances, then " + fallback : "off";
    }

    /**
     * A builder for {@link Locality}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private @Nullable String zone;
        private int minInstances = DEFAULT_MIN_INSTANCES;
        private List<String> fallback = List.of();

        private Builder() {}

        /**
         * Sets the caller's zone, which is required.
         *
         * @throws IllegalArgumentException if {@code zone} is empty
         */
        public Builder zone(String zone) {
            Objects.requireNonNull(zone, "zone");
            this.zone = PolicyChecks.requireNonEmpty("zone", zone);
            return this;
        }

        /**
         * Sets the minimum number of eligible instances for zone-aware routing to apply. Default: 6, as in Envoy.
         *
         * @throws IllegalArgumentException if {@code instances} is negative
         */
        public Builder minInstances(int instances) {
            this.minInstances = PolicyChecks.requireAtLeast("minInstances", instances, 0);
            return this;
        }

        /**
         * Sets the zones that receive excess calls first, in order. By default, all zones share the excess calls in
         * proportion to their spare capacity.
         */
        public Builder fallback(String... zones) {
            NullChecks.requireNoNulls(zones, "fallback: zones");
            return fallback(List.of(zones));
        }

        /** Sets the zones that receive excess calls first, like {@link #fallback(String...)}. */
        public Builder fallback(List<String> zones) {
            Objects.requireNonNull(zones, "fallback");
            this.fallback = List.copyOf(zones);
            return this;
        }

        /**
         * Creates the locality settings.
         *
         * @throws IllegalArgumentException if no zone was set
         */
        public Locality build() {
            return new Locality(PolicyChecks.requireNonEmpty("zone", zone), minInstances, fallback);
        }
    }
}
