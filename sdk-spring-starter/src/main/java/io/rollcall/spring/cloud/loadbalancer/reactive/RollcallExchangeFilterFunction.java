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
    private final Supplier<@Nullable LoadBalancedExchangeFilterFunction> retrying;

    /**
     * Creates the filter.
     *
     * @param retrying supplies Spring Cloud's retrying filter for excluded services, or null if there is none
     */
    RollcallExchangeFilterFunction(
            BalancedServices services,
            ReactiveLoadBalancer.Factory<ServiceInstance> factory,
            List<LoadBalancerClientRequestTransformer> transformers,
            Supplier<@Nullable LoadBalancedExchangeFilterFunction> retrying) {
        super(factory, transformers);
        this.services = services;
        this.requests = new AttemptRequests(factory, transformers, services.format());
        this.retrying = retrying;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            ClientRequest sent = WebClientExchange.withHeaders(context, request);
            Optional<BalancedService> service = services.find(sent.url().getHost());
            return service.isPresent()
                    ? new WebClientExchange(service.get(), requests, sent, next).execute(context)
                    : notBalanced(sent, next);
        });
    }

    private Mono<ClientResponse> notBalanced(ClientRequest request, ExchangeFunction next) {
        LoadBalancedExchangeFilterFunction springDelegate = retrying.get();
        return springDelegate == null ? super.filter(request, next) : springDelegate.filter(request, next);
    }
}
