package io.rollcall.loadbalancer.policy;

import io.rollcall.loadbalancer.internal.env.OwnEnv;
import io.rollcall.loadbalancer.route.InternalRouting.Comparison;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Internal;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Set;

/**
 * Gives other packages of Rollcall access to the package-private methods of {@link ServicePolicy} and
 * {@link SlowStart}, where they are documented.
 *
 * @hidden
 */
@Internal
public final class InternalPolicy {
    private InternalPolicy() {}

    public static List<Comparison> requiredComparisons(ServicePolicy policy) {
        return policy.requiredComparisons();
    }

    public static Subset allowedInstances(ServicePolicy policy) {
        return policy.allowedInstances();
    }

    public static Subset defaultInstances(ServicePolicy policy) {
        return policy.defaultInstances();
    }

    public static ServicePolicy forCallerIn(ServicePolicy policy, Set<String> envs) {
        return policy.forCallerIn(envs);
    }

    @SuppressWarnings("exports") // Only this module calls the method.
    public static OwnEnv ownEnv(ServicePolicy policy) {
        return policy.ownEnv();
    }

    public static boolean allows(ServicePolicy policy, ServiceInstance instance) {
        return policy.allows(instance);
    }

    public static boolean isEligible(ServicePolicy policy, ServiceInstance instance) {
        return policy.isEligible(instance);
    }

    public static ServicePolicy.Builder copyFrom(ServicePolicy.Builder builder, ServicePolicy policy) {
        return builder.copyFrom(policy);
    }

    public static double factor(SlowStart slowStart, long nanos) {
        return slowStart.factor(nanos);
    }
}
