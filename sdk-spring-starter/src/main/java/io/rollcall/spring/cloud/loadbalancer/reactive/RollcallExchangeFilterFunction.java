package io.rollcall.spring.cloud.loadbalancer.reactive;

import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.WebClientExchange;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Balances WebClient calls and retries failed connections on another instance. Calls to excluded services are passed to
 * Spring Cloud. This filter is thread-safe and never blocks.
 */
class RollcallExchangeFilterFunction extends ReactorLoadBalancerExchangeFilterFunction {
    private final BalancedServices services;
    private final AttemptRequests requests;
    private final Supplier<@Nullable LoadBalancedExchangeFilterFunction> retryFilter;

    /**
     * Creates the filter.
     *
     * @param retryFilter supplies Spring Cloud's retrying filter for excluded services, or null if there is none
     */
    RollcallExchangeFilterFunction(
            BalancedServices services,
            ReactiveLoadBalancer.Factory<ServiceInstance> factory,
            List<LoadBalancerClientRequestTransformer> transformers,
            Supplier<@Nullable LoadBalancedExchangeFilterFunction> retryFilter) {
        super(factory, transformers);
        this.services = services;
        this.requests = new AttemptRequests(factory, transformers, services.format());
        this.retryFilter = retryFilter;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            ClientRequest outgoingRequest = WebClientExchange.withHeaders(context, request);
            Optional<BalancedService> service =
                    services.find(outgoingRequest.url().getHost());
            return service.isPresent()
                    ? new WebClientExchange(service.get(), requests, outgoingRequest, next).execute(context)
                    : delegateToSpringCloud(outgoingRequest, next);
        });
    }

    private Mono<ClientResponse> delegateToSpringCloud(ClientRequest request, ExchangeFunction next) {
        LoadBalancedExchangeFilterFunction springDelegate = retryFilter.get();
        return springDelegate == null ? super.filter(request, next) : springDelegate.filter(request, next);
    }
}
