package io.rollcall.spring.cloud.loadbalancer.blocking;

import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.RestExchange;
import io.rollcall.spring.internal.call.SpringAttempt;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Balances calls to Rollcall's services, whose body Spring has buffered: a failed connection is tried on another
 * instance. Calls to other services are not affected. Threadsafe.
 */
class RollcallLoadBalancerInterceptor extends LoadBalancerInterceptor {
    private final BalancedServices services;
    private final LoadBalancerRequestFactory requests;
    private final Supplier<@Nullable BlockingLoadBalancerInterceptor> retrying;

    /** @param retrying Spring Cloud's retrying interceptor, if there is one, for services that Spring still balances */
    RollcallLoadBalancerInterceptor(
            BalancedServices services,
            LoadBalancerClient client,
            LoadBalancerRequestFactory requests,
            Supplier<@Nullable BlockingLoadBalancerInterceptor> retrying) {
        super(client, requests);
        this.services = services;
        this.requests = requests;
        this.retrying = retrying;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        HttpHeaders headers = request.getHeaders();
        PropagatedHeaders.current().addTo(name -> headers.getFirst(name) != null, headers::set);
        Optional<BalancedService> service = services.find(request.getURI().getHost());
        return service.isPresent()
                ? new RestExchange(service.get(), request, (own, attempt) -> send(own, body, execution, attempt))
                        .execute()
                : notBalanced(request, body, execution);
    }

    private ClientHttpResponse send(
            HttpRequest request, byte[] body, ClientHttpRequestExecution execution, SpringAttempt attempt)
            throws IOException {
        try {
            return requests.createRequest(request, body, execution).apply(new BalancedInstance(attempt.instance()));
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private ClientHttpResponse notBalanced(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        BlockingLoadBalancerInterceptor springs = retrying.get();
        return springs == null
                ? super.intercept(request, body, execution)
                : springs.intercept(request, body, execution);
    }
}
