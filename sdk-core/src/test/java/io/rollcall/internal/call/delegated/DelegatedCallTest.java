package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallRequest;
import io.rollcall.call.Deadline;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.RecordingObserver;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests calls whose attempts are sent by the application's own client. */
class DelegatedCallTest extends DelegatedCallFixture {
    @Test
    void attemptThatIsClosedWhileItsResponseIsReportedKeepsTheOutcome() throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        LoadBalancer users = LoadBalancer.builder("users")
                .listener(new LoadBalancerListener() {
                    @Override
                    public void onFinished(ServiceInstance instance, Outcome outcome) {
                        outcomes.add(outcome);
                    }
                })
                .build();
        users.update(List.of(instance("u-1", UNUSED_PORT)));
        AtomicReference<DelegatedAttempt> attempt = new AtomicReference<>();
        ObservedAttempt closingObserver = new ObservedAttempt() {
            @Override
            public void responded(int status) {
                attempt.get().close();
            }
        };
        observers.add(() -> (service, request, headers) -> new ObservedCall() {
            @Override
            public ObservedAttempt attempted(
                    ServiceInstance instance, CallAttemptEvent.Kind kind, BiConsumer<String, String> headerSetter) {
                return closingObserver;
            }
        });
        DelegatedCall call = new DelegatedCall(users, CallRequest.idempotent("GET"), environment());
        attempt.set(call.startFirstAttempt());

        attempt.get().responded(200);

        assertThat(outcomes).containsExactly(Outcome.SUCCESS);
        assertThat(call.outgoingCalls().isAnyRunning()).isFalse();
    }

    @Test
    void shutdownDoesNotWaitForClosedResponseThatIsStillReachable() throws IOException {
        Object response = new Object();
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.keepOpen();
        attempt.responded(200);
        attempt.detectLeakOf(response);
        assertThat(call.outgoingCalls().isAnyRunning()).isTrue();

        attempt.close();

        assertThat(call.outgoingCalls().isAnyRunning()).isFalse();
        Reference.reachabilityFence(response);
    }

    @Test
    void failureListsAttemptsAndReasonForStopping() throws IOException {
        setRetryPolicy(retry -> retry.attempts(2));
        DelegatedCall call = call();

        DelegatedAttempt last = nextAttempt(call, fail(call.startFirstAttempt(), AttemptFailure.TIMEOUT));
        fail(last, AttemptFailure.TIMEOUT);

        assertThat(failure(call, last))
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessage("GET http://users/ got no response from users: the limit of attempts (2) is reached."
                        + " Tried u-1 127.0.0.1:1: late; u-2 127.0.0.1:1: late. The request may have been processed.");
    }

    @Test
    void sendsDeadlineAndDoesNotBlameInstanceIfItWasTooShort() throws IOException {
        DelegatedCall call;
        try (Deadline.Scope scope = Deadline.after(Duration.ofMillis(80), time).open()) {
            call = call();
        }
        time.advance(Duration.ofMillis(30));
        DelegatedAttempt attempt = call.startFirstAttempt();

        assertThat(attempt.headers()).containsExactly(Map.entry(Deadline.HEADER, "50"));
        assertThat(attempt.timeout()).isEqualTo(Duration.ofMillis(50));
        time.advance(Duration.ofMillis(50));

        Throwable failure = failure(call, fail(attempt, AttemptFailure.TIMEOUT));
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
        assertThat(failure).hasMessageContaining("the deadline of the incoming request has expired");
    }

    @Test
    void callersOwnFailureIsThrownUnchanged() throws IOException {
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();

        attempt.failed(AttemptFailure.CANCELLED, REFUSED);

        assertThat(failure(call, attempt)).isSameAs(REFUSED);
    }

    @Test
    void checkedExceptionOfTheClientIsWrapped() {
        Exception cause = new Exception("on purpose");

        assertThatThrownBy(() -> call().execute(attempt -> {
                    throw cause;
                }))
                .isExactlyInstanceOf(IOException.class)
                .hasCause(cause);
    }

    static List<IOException> localFailures() {
        return List.of(new FileNotFoundException("upload.png"), new NoSuchFileException("upload.png"));
    }

    @ParameterizedTest
    @MethodSource("localFailures")
    void sendersReadErrorDoesNotCountAgainstInstance(IOException localFailure) {
        assertThatThrownBy(() -> call().execute(attempt -> {
                    throw localFailure;
                }))
                .isSameAs(localFailure);
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
    }

    @Test
    void reportsFailureWithCircularCauses() throws IOException {
        setInstanceCount(1);
        DelegatedCall call = call();
        IOException failure = new IOException("one");
        IOException cause = new IOException("other", failure);
        failure.initCause(cause);
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.failed(AttemptFailure.NOT_SENT, failure);

        assertThat(failure(call, attempt)).hasMessageContaining("there is no other instance");
    }

    @Test
    void isInFlightUntilItIsClosed() throws IOException {
        DelegatedAttempt attempt = call().startFirstAttempt();
        attempt.responded(200, header -> null);

        assertThat(inFlight()).isEqualTo(1);
        attempt.close();
        assertThat(inFlight()).isZero();
        assertThat(attempts).hasSize(1);
    }

    @Test
    void attemptWithoutResultIsNotCounted() throws IOException {
        call().startFirstAttempt().close();

        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
        assertThat(inFlight()).isZero();
    }

    @Test
    void onlyTheFirstResultCounts() throws IOException {
        DelegatedAttempt attempt = call().startFirstAttempt();
        attempt.assumeSuccessIfUnreported();
        attempt.failed(AttemptFailure.CANCELLED, REFUSED);
        attempt.failed(AttemptFailure.NOT_SENT, REFUSED);
        attempt.assumeSuccessIfUnreported();
        attempt.close();

        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.SUCCESS);
    }

    @Test
    void brokenConnectionCountsIfTheInstanceCannotBeConnectedTo() throws IOException {
        DelegatedCall call = call();

        fail(call.startFirstAttempt(), AttemptFailure.CONNECTION_LOST);

        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.UNREACHABLE);
    }

    @Test
    void consecutiveLostConnectionsCountAgainstReachableInstance() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            balancer.update(List.of(instance("u-1", socket.getLocalPort())));
            for (int i = 0; i < 3; i++) {
                fail(call().startFirstAttempt(), AttemptFailure.CONNECTION_LOST);
            }
        }

        assertThat(attempts)
                .extracting(CallAttemptEvent::outcome)
                .containsExactly(Outcome.CANCELLED, Outcome.CANCELLED, Outcome.CONNECTION_ERROR);
    }

    @Test
    void reportedLoadIsPassedOn() throws IOException {
        setInstanceCount(2);
        DelegatedAttempt busyAttempt = call().startFirstAttempt();
        busyAttempt.responded(200, Map.of(RollcallHeaders.REQUESTS_IN_FLIGHT, "40")::get);
        busyAttempt.close();

        assertThat(balancer.choose(RequestContext.empty()).id())
                .isNotEqualTo(busyAttempt.instance().id());
    }

    @Test
    void callTimeoutCoversAllAttempts() throws IOException {
        setPolicy(policy -> policy.timeout(Duration.ofSeconds(3)).attemptTimeout(Duration.ofSeconds(2)));
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();

        assertThat(attempt.timeout()).isEqualTo(Duration.ofSeconds(2));
        time.advance(Duration.ofSeconds(2));
        assertThat(attempt.timeout()).isEqualTo(Duration.ofSeconds(1));
        time.advance(Duration.ofSeconds(1));
        assertThat(attempt.timeout()).isEqualTo(Duration.ZERO);
        assertThat(failure(call, fail(attempt, AttemptFailure.NOT_SENT))).hasMessageContaining("the timeout of 3s");
    }

    @Test
    void attemptHasNoTimeoutByDefault() throws IOException {
        assertThat(call().startFirstAttempt().timeout()).isNull();
    }

    @Test
    void httpsIsForSecureInstancesOnly() {
        secure = true;

        assertThatThrownBy(call()::startFirstAttempt)
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("is for https, but no eligible instance is registered as secure");
    }

    @Test
    void skipsInstanceWithOpenCircuitBreaker() throws IOException {
        breaker = CircuitBreakerConfig.custom()
                .slidingWindowSize(1)
                .minimumNumberOfCalls(1)
                .build();
        setInstanceCount(2);
        DelegatedAttempt first = call().startFirstAttempt();
        fail(first, AttemptFailure.NOT_SENT);

        assertThat(List.of(call().startFirstAttempt(), call().startFirstAttempt(), call().startFirstAttempt()))
                .extracting(attempt -> attempt.instance().id())
                .doesNotContain(first.instance().id());
    }

    @Test
    void failsWithoutInstances() {
        balancer.update(List.of());

        assertThatThrownBy(call()::startFirstAttempt)
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("users");
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "CANCELLED")
    void allFailuresOfTheInstanceCountAgainstIt(AttemptFailure failure) throws IOException {
        fail(call().startFirstAttempt(), failure);

        assertThat(attempts)
                .singleElement()
                .satisfies(event -> assertThat(event.outcome().isFailure()).isTrue());
    }

    @Test
    void notifiesObserversOfAttemptsAndResult() throws IOException {
        RecordingObserver observer = addObserver();
        DelegatedCall call = call();

        DelegatedAttempt first = fail(call.startFirstAttempt(), AttemptFailure.NOT_SENT);
        DelegatedAttempt second = nextAttempt(call, first);
        second.responded(404, header -> null);
        call.decideRetry(second);

        assertThat(observer.calls())
                .containsExactly(
                        "begin users",
                        "first " + first.instance().id(),
                        "retry " + second.instance().id(),
                        "responded 404");
    }

    @Test
    void notifiesObserversOfFailureAndCancellation() throws IOException {
        RecordingObserver observer = addObserver();
        setRetryPolicy(retry -> retry.attempts(1));

        DelegatedCall failedCall = call();
        failure(failedCall, fail(failedCall.startFirstAttempt(), AttemptFailure.NOT_SENT));
        assertThat(observer.callOutcomes()).containsExactly("failed ConnectException");

        balancer.setPolicy(ServicePolicy.defaults());
        DelegatedCall cancelledCall = call();
        cancelledCall.cancel(nextSelection(
                cancelledCall.decideRetry(fail(cancelledCall.startFirstAttempt(), AttemptFailure.NOT_SENT))));
        assertThat(observer.callOutcomes()).hasSize(2).last().isEqualTo("failed CancellationException");

        balancer.update(List.of());
        assertThatThrownBy(() -> call().execute(attempt -> "ok")).isInstanceOf(ServiceCallException.class);
        assertThat(observer.callOutcomes()).hasSize(3).last().isEqualTo("failed ServiceCallException");
    }

    private RecordingObserver addObserver() {
        RecordingObserver observer = new RecordingObserver();
        observers.add(observer);
        return observer;
    }
}
