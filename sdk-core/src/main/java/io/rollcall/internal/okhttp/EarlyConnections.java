package io.rollcall.internal.okhttp;

import static java.util.stream.Collectors.toSet;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.okhttp.attempt.HttpCall;
import io.rollcall.internal.okhttp.socket.InstanceSocket;
import io.rollcall.loadbalancer.Explanation.CandidateStats;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import okhttp3.CacheControl;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Request;

/**
 * Opens connections to new instances in advance, so that calls do not have to wait for a connection. This happens when
 * the first call is made after the instance list has changed. Only the new instances that could receive that call get a
 * connection. Each connection starts after a random delay, so that the callers of a service do not all connect at the
 * same moment.
 *
 * <p><em>Concurrency:</em> thread-safe. If two calls detect the same change, the second call reuses the connection that
 * the first call opened.
 */
final class EarlyConnections {
    private static final int MAX_CONNECTIONS = 50;
    private static final long MAX_DELAY_NANOS = Duration.ofSeconds(5).toNanos();
    /**
     * The random delay is at most the time that this process needs to make this many calls to the service. Only a few
     * calls then reach a new instance before its connection is open.
     */
    private static final double CALLS = 200;

    private final SdkRuntime runtime;
    private final Map<String, List<ServiceInstance>> known = new ConcurrentHashMap<>();

    EarlyConnections(SdkRuntime runtime) {
        this.runtime = runtime;
    }

    /** Checks for new instances at the start of each call. */
    // Comparing by identity is a fast check, because the list is usually the same object as before.
    @SuppressWarnings("ReferenceEquality")
    void begun(HttpCall call) {
        LoadBalancer balancer = call.state().balancer();
        String service = balancer.service();
        List<ServiceInstance> now = balancer.snapshot().instances();
        List<ServiceInstance> before = known.get(service);
        if (before != now) {
            known.put(service, now);
            if (before != null && !before.equals(now)) {
                connectToNew(before, call);
            }
        }
    }

    void forget(String service) {
        known.remove(service);
    }

    private void connectToNew(List<ServiceInstance> before, HttpCall call) {
        LoadBalancer balancer = call.state().balancer();
        Set<String> old = before.stream().map(EarlyConnections::process).collect(toSet());
        Set<String> used = balancer.explain(call.state().request().context()).candidates().stream()
                .map(CandidateStats::instance)
                .collect(toSet());
        double window =
                Math.min(MAX_DELAY_NANOS, CALLS * 1e9 / balancer.retryBudget().callsPerSecond());
        balancer.snapshot().instances().stream()
                .filter(instance -> used.contains(instance.id()) && !old.contains(process(instance)))
                .limit(MAX_CONNECTIONS)
                .forEach(instance ->
                        later(connecting(instance, call), call.calls().background(), window));
    }

    private static String process(ServiceInstance instance) {
        return instance.id() + " " + instance.generation() + " " + instance.authority();
    }

    private void later(Call call, Executor background, double window) {
        try {
            runtime.scheduler()
                    .schedule(
                            () -> background.execute(() -> connect(call)),
                            (long) (runtime.randomness().nextDouble() * window),
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // Rollcall is closed.
        }
    }

    private static void connect(Call call) {
        try {
            call.execute().close();
        } catch (Connected e) {
            // The connection is now in the pool.
        } catch (IOException e) {
            // The first real call will detect and report the failure.
        }
    }

    /** Creates a call that aborts as soon as it has a connection. OkHttp then keeps the connection in its pool. */
    private static Call connecting(ServiceInstance instance, HttpCall call) {
        Request request = call.requestTo(instance)
                .get()
                .cacheControl(CacheControl.FORCE_NETWORK)
                .build();
        Call connecting = call.separate(instance, true, request, call.listener());
        connecting.addEventListener(new EndWhenConnected());
        return connecting;
    }

    private static final class EndWhenConnected extends EventListener {
        @Override
        public void connectionAcquired(Call call, Connection connection) {
            InstanceSocket socket = InstanceSocket.of(connection);
            if (socket != null) {
                socket.markIdle();
            }
            throw new Connected();
        }
    }

    /**
     * Aborts a call once it has a connection. This exception must be unchecked. After an IOException, OkHttp would try
     * to connect to another address.
     */
    private static final class Connected extends RuntimeException {
        Connected() {
            super("connected", null, false, false);
        }
    }
}
