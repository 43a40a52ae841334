package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.failure.ConnectErrors;
import io.rollcall.internal.failure.ConnectionFailures;
import io.rollcall.internal.header.LoadHeaders;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.spring.internal.call.BalancedByRollcall;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpHeaders;

/**
 * Tracks in-flight calls to the instances that {@link RollcallLoadBalancer} selected, and reports their outcomes. This
 * class is not used if Rollcall itself sends and retries a client's calls. This class is stateless.
 */
class SelectionLifecycle implements LoadBalancerLifecycle<Object, Object, ServiceInstance>, BalancedByRollcall {

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        if (response.getServer() instanceof PickedInstance instance) {
            instance.startCall();
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> context) {
        Response<ServiceInstance> response = context.getLoadBalancerResponse();
        Selection selection = response != null && response.getServer() instanceof PickedInstance instance
                ? instance.finishCall()
                : null;
        if (selection == null) {
            return;
        }
        if (context.getClientResponse() instanceof ResponseData responseData) {
            LoadHeaders.report(responseData.getHeaders()::getFirst, selection);
        }
        selection.complete(outcome(context));
    }

    private static Outcome outcome(CompletionContext<Object, ServiceInstance, Object> context) {
        return switch (context.status()) {
            case SUCCESS -> classifyResponse(context.getClientResponse());
            case FAILED -> classifyFailure(context.getThrowable());
            case DISCARD -> Outcome.CANCELLED;
        };
    }

    private static Outcome classifyResponse(@Nullable Object response) {
        if (response instanceof ResponseData responseData && responseData.getHttpStatus() != null) {
            boolean rejected = responseData.getHeaders().getFirst(HttpHeaders.RETRY_AFTER) != null
                    || responseData.getHeaders().getFirst(RollcallHeaders.REFUSED) != null;
            return Outcome.ofStatus(responseData.getHttpStatus().value(), rejected);
        }
        return Outcome.SUCCESS;
    }

    private static Outcome classifyFailure(@Nullable Throwable e) {
        if (e == null) {
            return Outcome.CANCELLED;
        }
        return ConnectErrors.isRefusal(e)
                ? Outcome.CONNECTION_REFUSED
                : ConnectionFailures.outcome(ConnectionFailures.of(e));
    }
}
