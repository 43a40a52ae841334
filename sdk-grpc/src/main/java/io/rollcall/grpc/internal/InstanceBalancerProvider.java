package io.rollcall.grpc.internal;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.protobuf.services.HealthCheckingLoadBalancerUtil;

/**
 * Provides the {@value #POLICY} load balancing policy, which grpc-java finds through {@code ServiceLoader}. Stateless.
 */
public final class InstanceBalancerProvider extends LoadBalancerProvider {
    /** The name of the policy. */
    public static final String POLICY = "rollcall";

    /** Creates the provider. Called by grpc-java. */
    public InstanceBalancerProvider() {}

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return 5;
    }

    @Override
    public String getPolicyName() {
        return POLICY;
    }

    /**
     * Creates a load balancer. If grpc-services is on the class path, the load balancer supports gRPC's client-side
     * health checks.
     */
    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper channelHelper) {
        LoadBalancer.Factory factory = new LoadBalancer.Factory() {
            @Override
            public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
                return new InstanceBalancer(channelHelper, helper);
            }
        };
        try {
            return HealthCheckingLoadBalancerUtil.newHealthCheckingLoadBalancer(factory, channelHelper);
        } catch (LinkageError e) {
            return factory.newLoadBalancer(channelHelper);
        }
    }
}
