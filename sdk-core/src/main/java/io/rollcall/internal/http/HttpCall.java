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
 * What all attempts of one call to a service share. Immutable, with threadsafe parts.
 *
 * @param request the caller's request, or the target of its redirect
 * @param chain the chain of the caller's OkHttp call
 * @param listener the caller's
 * @param time the time that is left
 * @param state the call as the balancer sees it
 */
record HttpCall(Request request, Interceptor.Chain chain, EventListener listener, CallTime time, CallState state) {

    /**
     * A call that makes its first attempt now.
     *
     * @param time has begun before, if the service had to be looked up
     * @param observed receives the attempts and the end, or null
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

    /** The service's name as the URL has it. */
    String host() {
        return request.url().host();
    }

    boolean isCancelled() {
        return time.isCancelled();
    }

    /** The request as it goes to {@code instance}, which it carries as its tag. */
    Request.Builder requestTo(ServiceInstance instance) {
        HttpUrl url = request.url();
        Request.Builder builder = request.newBuilder()
                .url(instance.secure() ? url.newBuilder().scheme("https").build() : url)
                .tag(ServiceInstance.class, instance);
        return state.policy().loadWeights().isOn() ? builder.header(LoadHeaders.WANTED, "TEXT") : builder;
    }

    /**
     * Creates connections to {@code instance}. Without TLS, the client's protocol decides about their kind.
     *
     * @param shared whether those with TLS serve many calls at once
     */
    InstanceSockets sockets(ServiceInstance instance, boolean shared) {
        return chain.getSocketFactory() instanceof InstanceSockets usual
                        && (!instance.secure() || usual.isShared() == shared)
                ? usual
                : new InstanceSockets(calls().runtime().time(), instance.secure() && shared);
    }

    /**
     * An OkHttp call of its own, with the caller's client and settings, that sends {@code sent} to {@code instance}.
     *
     * @param told the listener that is told what happens in it
     */
    Call separate(ServiceInstance instance, boolean shared, Request sent, EventListener told) {
        Call call = CallerListener.copy(chain.call(), told);
        AttemptTarget target = new AttemptTarget(
                instance, host(), calls().config().networks(), sockets(instance, shared), sent, chain);
        call.tag(AttemptTarget.class, () -> target);
        return call;
    }
}
