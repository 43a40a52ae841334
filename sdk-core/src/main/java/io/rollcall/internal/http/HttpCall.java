package io.rollcall.internal.http;

import io.rollcall.call.ObservedCall;
import io.rollcall.http.LoadHeaders;
import io.rollcall.internal.call.CallEnvironment;
import io.rollcall.internal.call.CallState;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/**
 * The state that all attempts of one OkHttp call to a service share. The record is immutable, and its components are
 * thread-safe.
 *
 * @param request the caller's request, or the request that follows a redirect
 * @param chain the interceptor chain of the caller's OkHttp call
 * @param listener the caller's event listener
 * @param time the remaining time
 * @param state the client-independent state of the call
 */
record HttpCall(Request request, Interceptor.Chain chain, EventListener listener, CallTime time, CallState state) {

    /**
     * Creates the state of a call that is about to make its first attempt.
     *
     * @param time the call's timer, which already includes the wait for the service lookup
     * @param observed receives the attempts and the result, or null if there is no observer
     */
    static HttpCall begin(
            Request request,
            Interceptor.Chain chain,
            LoadBalancer balancer,
            CallEnvironment calls,
            CallTime time,
            @Nullable ObservedCall observed) {
        HttpRequestContext context = HttpRequestContext.of(request, chain.getCookieJar());
        return new HttpCall(
                request,
                chain,
                time.caller().listener(chain),
                time,
                new CallState(balancer, context, calls, time, time.caller().history(), observed));
    }

    CallEnvironment calls() {
        return state.calls();
    }

    /** Returns the service name as it appears in the URL. */
    String host() {
        return request.url().host();
    }

    boolean isCancelled() {
        return time.isCancelled();
    }

    /** Returns a builder for the request to {@code instance}, with the instance as a tag. */
    Request.Builder requestTo(ServiceInstance instance) {
        HttpUrl url = request.url();
        Request.Builder builder = request.newBuilder()
                .url(instance.secure() ? url.newBuilder().scheme("https").build() : url)
                .tag(ServiceInstance.class, instance);
        return state.policy().loadWeights().isOn() ? builder.header(LoadHeaders.WANTED, "TEXT") : builder;
    }

    /**
     * Returns the socket factory for {@code instance}. Without TLS, the client's protocol determines the kind of
     * socket.
     *
     * @param shared whether the instance's TLS connections are multiplexed
     */
    InstanceSockets sockets(ServiceInstance instance, boolean shared) {
        return chain.getSocketFactory() instanceof InstanceSockets usual
                        && (!instance.secure() || usual.isShared() == shared)
                ? usual
                : new InstanceSockets(calls().runtime().time(), instance.secure() && shared);
    }

    /**
     * Creates a separate OkHttp call that sends {@code sent} to {@code instance} with the caller's client and settings.
     *
     * @param told the listener that receives the events of the new call
     */
    Call separate(ServiceInstance instance, boolean shared, Request sent, EventListener told) {
        Call call = CallerListener.copy(chain.call(), told);
        AttemptTarget target = new AttemptTarget(
                instance, host(), calls().config().networks(), sockets(instance, shared), sent, chain);
        call.tag(AttemptTarget.class, () -> target);
        return call;
    }
}
