package io.rollcall.spring.internal.config;

import io.rollcall.InternalRollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.policy.InternalPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.InternalRouting;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.rules.RuleDocument;
import io.rollcall.spring.RollcallBuilderCustomizer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Combines the properties, the rule file and the customizers on one builder. A service's policy has five layers, and
 * each layer changes the result of the layers before it:
 *
 * <ol>
 *   <li>the default properties, {@code rollcall.defaults}
 *   <li>the customizers' changes of the default policy
 *   <li>the service's properties, {@code rollcall.services.NAME}
 *   <li>the rule file
 *   <li>the customizers' changes of the service's policy
 * </ol>
 *
 * <p>This class is not thread-safe.
 */
final class PolicyLayers {
    private final ConfiguredPolicies config;
    private final @Nullable RuleDocument rules;
    private final RollcallBuilder builder;

    /** The builder asks for one service at a time, but the properties and the rules are parsed for all services. */
    private final Map<Base, ServicePolicies> policiesByBase = new HashMap<>();

    /** The default policy after the customizers' changes, and whether a customizer has replaced it as a whole. */
    private record Base(ServicePolicy policy, boolean isReplacement) {}

    PolicyLayers(ConfiguredPolicies config, @Nullable RuleDocument rules, RollcallBuilder builder) {
        this.config = config;
        this.rules = rules;
        this.builder = builder;
    }

    /**
     * Applies the default properties, the services' properties and the rule file. If a customizer changes the default
     * policy, the builder applies the services' properties and the rule file again.
     */
    void applyConfiguration() {
        ServicePolicies policies = config.policies().with(rules == null ? Map.of() : rules.policies());
        policiesByBase.put(new Base(policies.defaultPolicy(), false), policies);
        builder.policies(new ServicePolicies(policies.defaultPolicy(), Map.of()));
        for (String service : policies.services().keySet()) {
            builder.service(service, policy -> applyServicePropertiesAndRules(service, policy));
        }
    }

    /** Applies one customizer's changes of the default policy and of the services' policies. */
    void applyCustomizer(RollcallBuilderCustomizer customizer) {
        customizer.customize(builder);
        if (InternalRollcall.settings(builder).hasReplacedDefaultPolicy()) {
            restoreRestrictions();
        }
    }

    private void applyServicePropertiesAndRules(String service, ServicePolicy.Builder policy) {
        Base base = new Base(policy.build(), InternalRollcall.settings(builder).hasReplacedDefaultPolicy());
        InternalPolicy.copyFrom(
                policy,
                policiesByBase
                        .computeIfAbsent(base, this::parseServicePropertiesAndRules)
                        .forService(service));
    }

    private ServicePolicies parseServicePropertiesAndRules(Base base) {
        ServicePolicy defaults = base.isReplacement() ? config.applyDefaults(base.policy()) : base.policy();
        ServicePolicies policies = config.basedOn(defaults);
        return rules == null
                ? policies
                : policies.with(rules.withBase(policies::forService).policies());
    }

    /** Restores the conditions of {@code rollcall.defaults.require} that a replaced default policy has dropped. */
    private void restoreRestrictions() {
        List<Subset> configuredSubsets = config.policies().defaultPolicy().required();
        List<Subset> customizedSubsets = builder.policies().defaultPolicy().required();
        List<Subset> mergedSubsets = InternalRouting.mergeByKey(configuredSubsets, customizedSubsets);
        if (!mergedSubsets.equals(customizedSubsets)) {
            builder.defaultPolicy(policy -> policy.replaceRequired(mergedSubsets));
        }
    }
}
