package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.event.RetrySuspendedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.RetryDecision;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.call.shared.CallObservers;
import io.rollcall.internal.call.shared.CircuitBreakers;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A fixture with a service of three instances on virtual time. The test sends the attempts itself. */
abstract class DelegatedCallFixture {
    static final int UNUSED_PORT = 1;
    static final IOException REFUSED = new ConnectException("Connection refused");

    final VirtualScheduler time = new VirtualScheduler();
    final List<CallAttemptEvent> attempts = new ArrayList<>();
    final List<RetrySuspendedEvent> suspensions = new ArrayList<>();
    final List<CallObserver> observers = new ArrayList<>();
    final List<PanicEvent> panics = new ArrayList<>();
    final LoadBalancer balancer = LoadBalancer.builder("users")
            .clock(time)
            .randomness(() -> 0)
            .listener(new LoadBalancerListener() {
                @Override
                public void onPanic(PanicEvent event) {
                    panics.add(event);
                }
            })
            .build();
    boolean idempotent = true;
    boolean replayable = true;
    boolean secure;

    @Nullable
    CircuitBreakerConfig breaker;

    DelegatedCallFixture() {
        setInstanceCount(3);
    }

    static DelegatedAttempt fail(DelegatedAttempt attempt, AttemptFailure failure) {
        attempt.failed(failure, failure == AttemptFailure.TIMEOUT ? new SocketTimeoutException("late") : REFUSED);
        return attempt;
    }

    /** Returns the attempt that follows the completed attempt {@code previous}. */
    static DelegatedAttempt nextAttempt(DelegatedCall call, DelegatedAttempt previous) {
        return call.startAttempt(nextSelection(call.decideRetry(previous)), Kind.RETRY);
    }

    /** Returns the selection for the next attempt. */
    static Selection nextSelection(RetryDecision decision) {
        return Objects.requireNonNull(decision.next(), "there is no other attempt");
    }

    /** Returns the exception of a call whose final attempt is {@code last}. */
    static @Nullable Throwable failure(DelegatedCall call, DelegatedAttempt last) {
        RetryDecision decision = call.decideRetry(last);
        assertThat(decision.next()).isNull();
        return call.finalFailure(last, decision.reason());
    }

    DelegatedCall call() {
        return call(environment());
    }

    DelegatedCall call(CallEnvironment environment) {
        return new DelegatedCall(balancer, new Request(idempotent, replayable, secure), environment);
    }

    CallEnvironment environment() {
        return environment(Runnable::run);
    }

    CallEnvironment environment(Executor background) {
        SdkRuntime runtime = new SdkRuntime(time, Randomness.seeded(7), time, Runnable::run, Runnable::run);
        CallConfig config = CallConfig.defaults(Thread::new)
                .withAttemptListener(attempts::add)
                .withSuspensionListener(suspensions::add)
                .withObserver(CallObservers.of(observers))
                .withCircuitBreaker(breaker == null ? null : new CircuitBreakers(breaker, Map.of(), null));
        return CallEnvironment.of(runtime, background, config);
    }

    void setRetryPolicy(UnaryOperator<RetryPolicy.Builder> settings) {
        balancer.setPolicy(ServicePolicy.builder()
                .retry(settings.apply(RetryPolicy.builder()).build())
                .build());
    }

    void setPolicy(UnaryOperator<ServicePolicy.Builder> settings) {
        balancer.setPolicy(settings.apply(ServicePolicy.builder()).build());
    }

    int inFlight() {
        return balancer.explain(RequestContext.empty()).candidates().stream()
                .mapToInt(candidate -> Integer.parseInt(candidate.stats().replaceAll(".*?(\\d+) in flight.*", "$1")))
                .sum();
    }

    void setInstanceCount(int count) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            instances.add(instance("u-" + i, UNUSED_PORT));
        }
        balancer.update(instances);
    }

    static ServiceInstance instance(String id, int port) {
        return ServiceInstance.named("users")
                .id(id)
                .host("127.0.0.1")
                .port(port)
                .build();
    }

    private record Request(boolean isIdempotent, boolean isReplayable, boolean isSecure) implements CallRequest {
        @Override
        public RequestContext context() {
            return RequestContext.empty();
        }

        @Override
        public String toString() {
            return "GET http://users/";
        }
    }
}
