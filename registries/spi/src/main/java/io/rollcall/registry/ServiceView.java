package io.rollcall.registry;

import io.rollcall.model.Experimental;
import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a service as reported by a registry. This class is immutable. Create instances with {@link #builder},
 * because the constructor may change in later versions.
 *
 * @param service the service name
 * @param incarnation an identifier that changes whenever the registry loses or replaces its data. The value is null if
 *     the registry never resets its revisions. The revisions of two views can be compared only if this identifier is
 *     equal
 * @param revision a number that increases with each change of the service. The number may start again from a low value
 *     after the registry has lost its data
 * @param instances all instances of the service, regardless of their status
 * @param departures the reasons why instances left recently, by instance id. The map may be incomplete, and is empty if
 *     the registry reports no reasons
 * @param suspects the ids of instances that are still listed although their leases are overdue. Some registries remove
 *     such instances with a delay, or keep them while too many leases are overdue. If such an instance is listed as
 *     DOWN, the overdue lease is the only reason
 * @param validator a value for conditional requests, such as an ETag, or null
 * @param invalidEntries the invalid entries that were dropped from {@code instances}. The list is truncated if there
 *     are many invalid entries
 * @since 0.1
 */
@Experimental
public record ServiceView(
        String service,
        @Nullable String incarnation,
        long revision,
        List<ServiceInstance> instances,
        Map<String, Departure> departures,
        Set<String> suspects,
        @Nullable String validator,
        List<InvalidEntry> invalidEntries) {

    /**
     * The revision of a list of unknown age, such as the cache of a server that has lost its storage. A fetch may
     * return such a list only if its known view is null or has this revision too. The SDK uses the list only if it has
     * instances and there is no snapshot file. The list confirms nothing, so the SDK also uses its fallback registry,
     * and retries with backoff.
     */
    public static final long UNKNOWN_REVISION = Long.MIN_VALUE;

    public ServiceView {
        instances = List.copyOf(instances);
        departures = Map.copyOf(departures);
        suspects = Set.copyOf(suspects);
        invalidEntries = List.copyOf(invalidEntries);
    }

    /**
     * Returns a builder for a view of {@code service}. The revision defaults to 0, and all other values default to
     * empty or null.
     */
    public static Builder builder(String service) {
        Objects.requireNonNull(service, "service");
        return new Builder(service);
    }

    /** Returns a builder that is initialized with the values of this view. */
    public Builder toBuilder() {
        return new Builder(service)
                .incarnation(incarnation)
                .revision(revision)
                .instances(instances)
                .departures(departures)
                .suspects(suspects)
                .validator(validator)
                .invalidEntries(invalidEntries);
    }

    /**
     * Returns whether this view may replace {@code other}. The result is true if this view has a higher revision. The
     * result is also true if the registry has lost or replaced its data between the two views. In that case, the views
     * have different {@linkplain #incarnation() incarnations}.
     */
    public boolean supersedes(ServiceView other) {
        return !Objects.equals(incarnation, other.incarnation) || revision > other.revision;
    }

    /**
     * Returns whether this view has different instances, suspects or invalid entries than {@code previousView}. Also
     * returns true if {@code previousView} is null, or if the registry has since lost or replaced its data (see
     * {@link #incarnation()}).
     */
    public boolean differsFrom(@Nullable ServiceView previousView) {
        return previousView == null
                || !Objects.equals(incarnation, previousView.incarnation)
                || !instances.equals(previousView.instances)
                || !suspects.equals(previousView.suspects)
                || !invalidEntries.equals(previousView.invalidEntries);
    }

    /**
     * A builder for {@link ServiceView}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private final String service;
        private @Nullable String incarnation;
        private long revision;
        private List<ServiceInstance> instances = List.of();
        private Map<String, Departure> departures = Map.of();
        private Set<String> suspects = Set.of();
        private @Nullable String validator;
        private List<InvalidEntry> invalidEntries = List.of();

        private Builder(String service) {
            this.service = service;
        }

        /**
         * Sets the {@linkplain ServiceView#incarnation() identifier} that changes whenever the registry loses or
         * replaces its data.
         */
        public Builder incarnation(@Nullable String incarnation) {
            this.incarnation = incarnation;
            return this;
        }

        /** Sets {@link ServiceView#revision()}. */
        public Builder revision(long revision) {
            this.revision = revision;
            return this;
        }

        /** Sets {@link ServiceView#instances()}. */
        public Builder instances(List<ServiceInstance> instances) {
            Objects.requireNonNull(instances, "instances");
            this.instances = instances;
            return this;
        }

        /** Sets {@link ServiceView#departures()}. */
        public Builder departures(Map<String, Departure> departures) {
            Objects.requireNonNull(departures, "departures");
            this.departures = departures;
            return this;
        }

        /** Sets {@link ServiceView#suspects()}. */
        public Builder suspects(Set<String> suspects) {
            Objects.requireNonNull(suspects, "suspects");
            this.suspects = suspects;
            return this;
        }

        /** Sets {@link ServiceView#validator()}. */
        public Builder validator(@Nullable String validator) {
            this.validator = validator;
            return this;
        }

        /** Sets {@link ServiceView#invalidEntries()}. */
        public Builder invalidEntries(List<InvalidEntry> invalidEntries) {
            Objects.requireNonNull(invalidEntries, "invalidEntries");
            this.invalidEntries = invalidEntries;
            return this;
        }

        /** Builds the view. */
        public ServiceView build() {
            return new ServiceView(
                    service, incarnation, revision, instances, departures, suspects, validator, invalidEntries);
        }
    }
}
