package io.rollcall.spring.cloud;

import io.rollcall.spring.internal.call.BalancedInstance;

/** A Spring Cloud instance that includes a scheme, for clients that build URLs themselves. */
final class CloudInstance extends BalancedInstance {

    CloudInstance(io.rollcall.model.ServiceInstance instance) {
        super(instance);
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }
}
