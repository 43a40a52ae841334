package io.rollcall.spring.cloud.loadbalancer.blocking;

import io.rollcall.spring.internal.call.AttemptInterrupter;
import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.CollectingRequest;
import io.rollcall.spring.internal.call.RequestContent;
import io.rollcall.spring.internal.call.RestExchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/**
 * Balances the calls of a RestTemplate. This class installs both a request factory and an interceptor. The interceptor
 * only marks the requests that Rollcall should balance. The request factory then balances the marked requests. Load
 * balancing therefore runs after all interceptors, even after interceptors that the application adds later.
 *
 * <p>Some code, such as {@code MockRestServiceServer}, replaces the request factory after startup. If the request
 * factory has been replaced, the interceptor balances the calls itself. Requests for excluded services are passed to
 * Spring Cloud. This class is thread-safe.
 */
class BalancedRestTemplate implements ClientHttpRequestInterceptor {
    private static final String MARK = BalancedRestTemplate.class.getName();

    private final RestTemplate template;
    private final Supplier<RollcallLoadBalancerInterceptor> balancer;
    private final ClientHttpRequestFactory library;
    private final ClientHttpRequestFactory balancing =
            (url, method) -> new CollectingRequest(url, method, this::execute);

    private BalancedRestTemplate(RestTemplate template, Supplier<RollcallLoadBalancerInterceptor> balancer) {
        this.template = template;
        this.balancer = balancer;
        this.library = requestFactory();
    }

    /** Enables load balancing for {@code template}. Repeated calls have no effect. */
    static void balance(RestTemplate template, Supplier<RollcallLoadBalancerInterceptor> balancer) {
        List<ClientHttpRequestInterceptor> interceptors = new ArrayList<>(template.getInterceptors());
        if (interceptors.stream().noneMatch(BalancedRestTemplate.class::isInstance)) {
            BalancedRestTemplate balanced = new BalancedRestTemplate(template, balancer);
            interceptors.removeIf(DeferringLoadBalancerInterceptor.class::isInstance);
            interceptors.add(balanced);
            template.setRequestFactory(balanced.balancing);
            template.setInterceptors(interceptors);
        }
    }

    /** Returns the template's underlying request factory, without the interceptors. */
    private ClientHttpRequestFactory requestFactory() {
        ClientHttpRequestFactory factory = template.getRequestFactory();
        return !template.getInterceptors().isEmpty() && factory instanceof InterceptingClientHttpRequestFactory outer
                ? outer.getDelegate()
                : factory;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        if (requestFactory() != balancing || balancer.get().serviceOf(request).isEmpty()) {
            return balancer.get().intercept(request, body, execution);
        }
        request.getAttributes().put(MARK, true);
        return execution.execute(request, body);
    }

    private ClientHttpResponse execute(HttpRequest request, RequestContent content) throws IOException {
        Optional<BalancedService> service =
                request.getAttributes().containsKey(MARK) ? balancer.get().serviceOf(request) : Optional.empty();
        if (service.isEmpty()) {
            return content.send(library, request);
        }
        return RestExchange.execute(
                service.get(),
                request,
                content::isReplayable,
                (own, attempt) -> balancer.get()
                        .transformed(
                                own,
                                content.bytes(),
                                attempt,
                                (sent, bytes) ->
                                        AttemptInterrupter.send(attempt, () -> content.send(library, sent, attempt))));
    }
}
