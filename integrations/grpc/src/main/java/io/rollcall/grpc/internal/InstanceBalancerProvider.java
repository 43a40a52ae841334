package io.rollcall.grpc.internal;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.protobuf.services.HealthCheckingLoadBalancerUtil;

/** The load balancing policy {@value #POLICY}, which grpc-java finds through {@code ServiceLoader}. Stateless. */
public final class InstanceBalancerProvider extends LoadBalancerProvider {
    /** The policy's name. */
    public static final String POLICY = "rollcall";

    /** Created by grpc-java. */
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

    /** With gRPC's own health checks, for channels that ask for them, if the application has grpc-services. */
    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper channel) {
        LoadBalancer.Factory balancers = new LoadBalancer.Factory() {
            @Override
            public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
                return new InstanceBalancer(channel, helper);
            }
        };
        try {
            return HealthCheckingLoadBalancerUtil.newHealthCheckingLoadBalancer(balancers, channel);
        } catch (LinkageError e) {
            return balancers.newLoadBalancer(channel);
        }
    }
}
