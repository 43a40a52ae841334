package io.rollcall.loadbalancer.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The policies of all services. Use this record to replace all policies in one step, for example after a rule file has
 * changed.
 *
 * <pre>{@code
 * ServicePolicies base = builder.policies(); // the RollcallBuilder that built rollcall
 * RuleDocument document = RuleDocument.load(file, CallerIdentity.unknown(), base::forService);
 * rollcall.setPolicies(base.with(document.policies()));
 * }</pre>
 *
 * <p>This record is immutable and thread-safe.
 *
 * @param defaultPolicy the policy for services that have no entry in {@code services}
 * @param services an unmodifiable map from service name to policy
 * @since 0.1
 */
public record ServicePolicies(ServicePolicy defaultPolicy, Map<String, ServicePolicy> services) {
    private static final ServicePolicies DEFAULTS = new ServicePolicies(ServicePolicy.defaults(), Map.of());

    public ServicePolicies {
        Objects.requireNonNull(defaultPolicy, "defaultPolicy");
        services = Map.copyOf(services);
    }

    /** Returns policies that use {@link ServicePolicy#defaults()} for every service. */
    public static ServicePolicies defaults() {
        return DEFAULTS;
    }

    /** Returns the policy for {@code service}, or the default policy if the service has none. */
    public ServicePolicy forService(String service) {
        return services.getOrDefault(service, defaultPolicy);
    }

    /** Returns a copy in which the policies in {@code overrides} replace the existing policies of those services. */
    public ServicePolicies with(Map<String, ServicePolicy> overrides) {
        Map<String, ServicePolicy> mergedPolicies = new HashMap<>(services);
        mergedPolicies.putAll(overrides);
        return new ServicePolicies(defaultPolicy, mergedPolicies);
    }
}
