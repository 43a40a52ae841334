package io.rollcall.spring.internal.call;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.RequestData;

/**
 * Starts calls for a gateway that works in two steps. The gateway first selects an instance through Spring's load
 * balancer, and sends the request later. A request attribute links the two steps. Implementations are thread-safe.
 */
public interface GatewayCallStarter {

    /** Returns whether the gateway is selecting an instance for this request. */
    boolean isGatewayRequest(RequestData request);

    /**
     * Prepares a call and returns the instance for the first attempt.
     *
     * @throws io.rollcall.loadbalancer.NoInstanceException if no instance is available for the request
     */
    ServiceInstance startCall(BalancedService service, RequestData request);
}
