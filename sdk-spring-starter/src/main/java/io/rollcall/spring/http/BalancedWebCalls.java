package io.rollcall.spring.http;

import io.rollcall.internal.call.UndeclaredServices;
import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.BuilderProxy;
import io.rollcall.spring.internal.call.SpringAttempt;
import io.rollcall.spring.internal.call.WebClientExchange;
import java.net.URI;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/**
 * Balances the calls of a WebClient. This filter runs last, is thread-safe and never blocks.
 *
 * @param urlFilter tests whether a URL may refer to a service
 */
record BalancedWebCalls(BalancedClientSupport support, Predicate<URI> urlFilter)
        implements ExchangeFilterFunction, BuilderProxy.Hooks<WebClient.Builder> {

    /** Returns a builder that balances calls to services. */
    static WebClient.Builder builder(BalancedClientSupport support) {
        return new BalancedWebCalls(support, url -> true).builder();
    }

    /** Returns a builder that balances only calls to URLs such as {@code lb://user-service}. */
    static WebClient.Builder builderForLbScheme(BalancedClientSupport support) {
        return new BalancedWebCalls(support, BalancedClientSupport::hasLbScheme).builder();
    }

    private WebClient.Builder builder() {
        return BuilderProxy.of(WebClient.Builder.class, WebClient.builder().filter(this), this);
    }

    @Override
    public void onLibraryChange(WebClient.Builder builder, Object library) {
        builder.filters(filters -> filters.remove(this));
        if (!BalancedClientSupport.isMock(library)) {
            builder.filter(this);
        }
    }

    @Override
    public WebClient.Builder beforeBuild(WebClient.Builder builder) {
        return builder.filters(filters -> filters.sort(Comparator.comparing(BalancedWebCalls.class::isInstance)));
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        Optional<BalancedService> service =
                urlFilter.test(request.url()) ? support.serviceOf(request.url()) : Optional.empty();
        return service.isEmpty()
                ? next.exchange(request)
                        .onErrorMap(UndeclaredServices::isDnsFailure, e -> explainDnsFailure(request, e))
                : Mono.deferContextual(context -> new WebClientExchange(
                                service.get(),
                                this::applyCustomizers,
                                WebClientExchange.withHeaders(context, request),
                                next)
                        .execute(context));
    }

    private Throwable explainDnsFailure(ClientRequest request, Throwable failure) {
        URI url = request.url();
        if (!urlFilter.test(url) || !support.isUndeclaredService(url)) {
            return failure;
        }
        return new WebClientRequestException(
                UndeclaredServices.explainDnsFailure(url.getHost(), failure), request.method(), url, request.headers());
    }

    private ClientRequest applyCustomizers(SpringAttempt attempt, ClientRequest request) {
        return support.hasCustomizers()
                ? ClientRequest.from(request)
                        .headers(headers ->
                                support.customize(attempt.instance(), request.method(), request.url(), headers))
                        .build()
                : request;
    }
}
