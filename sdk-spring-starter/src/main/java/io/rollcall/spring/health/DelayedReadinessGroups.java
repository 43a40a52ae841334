package io.rollcall.spring.health;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.health.contributor.Status;

/**
 * Makes the group {@code readiness} OUT_OF_SERVICE while the registry denies a new application all access, or its cache
 * hides the application from its callers. A health indicator or a readiness state would also affect
 * {@code /actuator/health}, which many teams probe for liveness. This class is thread-safe.
 */
class DelayedReadinessGroups implements HealthEndpointGroups, AdditionalPathsMapper {
    private static final String READINESS = "readiness";

    private final HealthEndpointGroups groups;
    private final BooleanSupplier isHidden;

    DelayedReadinessGroups(HealthEndpointGroups groups, BooleanSupplier isHidden) {
        this.groups = groups;
        this.isHidden = isHidden;
    }

    @Override
    public HealthEndpointGroup getPrimary() {
        return groups.getPrimary();
    }

    @Override
    public Set<String> getNames() {
        return groups.getNames();
    }

    @Override
    public @Nullable HealthEndpointGroup get(String name) {
        HealthEndpointGroup group = groups.get(name);
        return group != null && name.equals(READINESS) ? new DelayedGroup(group, isHidden) : group;
    }

    @Override
    public List<String> getAdditionalPaths(EndpointId endpointId, WebServerNamespace namespace) {
        return groups instanceof AdditionalPathsMapper mapper
                ? Objects.requireNonNullElse(mapper.getAdditionalPaths(endpointId, namespace), List.of())
                : List.of();
    }

    private record DelayedGroup(HealthEndpointGroup group, BooleanSupplier isHidden) implements HealthEndpointGroup {
        @Override
        public StatusAggregator getStatusAggregator() {
            return statuses -> {
                Status status = group.getStatusAggregator().getAggregateStatus(statuses);
                return status.equals(Status.UP) && isHidden.getAsBoolean() ? Status.OUT_OF_SERVICE : status;
            };
        }

        @Override
        public boolean isMember(String name) {
            return group.isMember(name);
        }

        @Override
        public boolean showComponents(SecurityContext securityContext) {
            return group.showComponents(securityContext);
        }

        @Override
        public boolean showDetails(SecurityContext securityContext) {
            return group.showDetails(securityContext);
        }

        @Override
        public HttpCodeStatusMapper getHttpCodeStatusMapper() {
            return group.getHttpCodeStatusMapper();
        }

        @Override
        public @Nullable AdditionalHealthEndpointPath getAdditionalPath() {
            return group.getAdditionalPath();
        }
    }
}
