package io.rollcall.spring.cloud.loadbalancer.reactive;

import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.MetadataFormat;
import io.rollcall.spring.internal.call.SpringAttempt;
import io.rollcall.spring.internal.call.WebClientExchange;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerProperties;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.util.StringUtils;
import org.springframework.web.reactive.function.client.ClientRequest;

/**
 * Prepares the request for each attempt as Spring Cloud does. This record adds the sticky session cookie and applies
 * the application's request transformers. This record is immutable.
 */
record AttemptRequests(
        ReactiveLoadBalancer.Factory<ServiceInstance> factory,
        List<LoadBalancerClientRequestTransformer> transformers,
        MetadataFormat format)
        implements WebClientExchange.Requests {

    @Override
    public ClientRequest prepareRequest(SpringAttempt attempt, ClientRequest request) {
        ServiceInstance instance = new BalancedInstance(attempt.instance(), format);
        ClientRequest result = withCookie(instance, request);
        for (LoadBalancerClientRequestTransformer transformer : transformers) {
            result = transformer.transformRequest(result, instance);
        }
        return result;
    }

    private ClientRequest withCookie(ServiceInstance instance, ClientRequest request) {
        LoadBalancerProperties properties = factory.getProperties(instance.getServiceId());
        if (properties == null) {
            return request;
        }
        LoadBalancerProperties.StickySession stickySession = properties.getStickySession();
        String id = instance.getInstanceId();
        if (id != null
                && stickySession.isAddServiceInstanceCookie()
                && StringUtils.hasLength(stickySession.getInstanceIdCookieName())) {
            return ClientRequest.from(request)
                    .cookie(stickySession.getInstanceIdCookieName(), id)
                    .build();
        }
        return request;
    }
}
