package io.rollcall.spring.cloud.loadbalancer.blocking;

import io.rollcall.spring.internal.call.AttemptInterrupter;
import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.RestExchange;
import io.rollcall.spring.internal.call.SpringAttempt;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Balances requests whose bodies Spring has buffered, and retries failed connections on another instance. Requests for
 * excluded services are passed to Spring Cloud. This class is thread-safe.
 */
class RollcallLoadBalancerInterceptor extends LoadBalancerInterceptor {
    /** The request attribute that passes the running attempt to a {@link BalancedRestTemplate}'s request factory. */
    static final String ATTEMPT_ATTRIBUTE = SpringAttempt.class.getName();

    private final BalancedServices services;
    private final LoadBalancerRequestFactory requestFactory;
    private final Supplier<@Nullable BlockingLoadBalancerInterceptor> retryInterceptor;

    /**
     * Creates the interceptor.
     *
     * @param retryInterceptor supplies Spring Cloud's retrying interceptor for excluded services, or null if there is
     *     none
     */
    RollcallLoadBalancerInterceptor(
            BalancedServices services,
            LoadBalancerClient client,
            LoadBalancerRequestFactory requestFactory,
            Supplier<@Nullable BlockingLoadBalancerInterceptor> retryInterceptor) {
        super(client, requestFactory);
        this.services = services;
        this.requestFactory = requestFactory;
        this.retryInterceptor = retryInterceptor;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        Optional<BalancedService> service = serviceOf(request);
        if (service.isEmpty()) {
            RestExchange.addPropagatedHeaders(request);
            return delegateToSpringCloud(request, body, execution);
        }
        return RestExchange.execute(
                service.get(),
                request,
                () -> true,
                (attemptRequest, attempt) -> send(attemptRequest, body, attempt, execution));
    }

    /**
     * Returns the target service of {@code request}, or an empty optional if Rollcall does not balance that service.
     */
    Optional<BalancedService> serviceOf(HttpRequest request) {
        return services.find(request.getURI().getHost());
    }

    /** Applies Spring Cloud's request transformers, and sends the request within the attempt's timeout. */
    ClientHttpResponse send(
            HttpRequest request, byte[] body, SpringAttempt attempt, ClientHttpRequestExecution execution)
            throws IOException {
        ClientHttpRequestExecution timedExecution = (finalRequest, bytes) -> {
            attempt.setOwnRequest(finalRequest.getMethod(), finalRequest.getURI(), () -> true);
            return AttemptInterrupter.send(attempt, () -> execution.execute(finalRequest, bytes));
        };
        request.getAttributes().put(ATTEMPT_ATTRIBUTE, attempt);
        try {
            return requestFactory
                    .createRequest(request, body, timedExecution)
                    .apply(new BalancedInstance(attempt.instance(), services.format()));
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            request.getAttributes().remove(ATTEMPT_ATTRIBUTE);
        }
    }

    private ClientHttpResponse delegateToSpringCloud(
            HttpRequest request, byte[] body, ClientHttpRequestExecution execution) throws IOException {
        BlockingLoadBalancerInterceptor springDelegate = retryInterceptor.get();
        return springDelegate == null
                ? super.intercept(request, body, execution)
                : springDelegate.intercept(request, body, execution);
    }
}
