package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.rollcall.call.AttemptSender;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import java.io.Closeable;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests calls through a non-blocking client. */
class PendingCallTest extends DelegatedCallFixture {
    private final List<CompletableFuture<Object>> replies = new ArrayList<>();

    @Test
    void retriesFailedConnectionImmediately() {
        PendingCall<Object> call = start();

        replies.get(0).completeExceptionally(new CompletionException(REFUSED));
        replies.get(1).complete("reply");

        assertThat(call).isCompletedWithValue("reply");
        assertThat(attempts)
                .extracting(CallAttemptEvent::kind, CallAttemptEvent::outcome)
                .containsExactly(tuple(Kind.FIRST, Outcome.CONNECTION_REFUSED), tuple(Kind.RETRY, Outcome.SUCCESS));
        assertThat(inFlight()).isZero();
    }

    @Test
    void manyImmediateRefusalsDoNotOverflowStack() {
        setInstanceCount(20);
        List<Integer> depths = new ArrayList<>();

        PendingCall<Object> call = start(attempt -> {
            depths.add(new Throwable().getStackTrace().length);
            return CompletableFuture.failedFuture(REFUSED);
        });
        time.runDue();

        assertThat(call).isCompletedExceptionally();
        assertThat(depths).hasSize(20).last().isEqualTo(depths.get(1));
    }

    @Test
    void failureListsTheAttempts() {
        setRetryPolicy(retry -> retry.attempts(1));
        PendingCall<Object> call = start();

        replies.get(0).completeExceptionally(new SocketTimeoutException("late"));

        assertThat(call.handle((reply, failure) -> failure).getNow(null))
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessageContainingAll("late", "the limit of attempts (1)");
    }

    @Test
    void cancelsAttemptAfterTimeout() {
        setPolicy(policy -> policy.attemptTimeout(Duration.ofSeconds(1)));
        PendingCall<Object> call = start();

        time.advance(Duration.ofSeconds(1));

        assertThat(replies)
                .hasSize(2)
                .first()
                .satisfies(reply -> assertThat(reply).isCancelled());
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.TIMEOUT);
        replies.get(1).complete("reply");
        assertThat(call).isCompletedWithValue("reply");
        assertThat(time.pending()).isZero();
    }

    @Test
    void timeoutBetweenResponseAndReplyCarriesDetails() {
        setPolicy(policy -> policy.attemptTimeout(Duration.ofSeconds(1)));
        PendingCall<Object> call = start(attempt -> {
            attempt.responded(200);
            return new CompletableFuture<>();
        });

        time.advance(Duration.ofSeconds(1));

        assertThat(call.handle((reply, failure) -> failure).getNow(null))
                .isInstanceOf(SocketTimeoutException.class)
                .hasMessageContaining("the attempt timeout has expired")
                .cause()
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        failure -> assertThat(failure.mayHaveBeenProcessed()).isTrue());
    }

    @Test
    void closesReplyBeforeRetry() {
        AtomicBoolean closed = new AtomicBoolean();
        PendingCall<Object> call = start(attempt -> {
            attempt.responded(replies.isEmpty() ? 503 : 200);
            replies.add(CompletableFuture.completedFuture((Closeable) () -> closed.set(true)));
            return replies.get(replies.size() - 1);
        });

        assertThat(closed).isTrue();
        assertThat(call).isNotDone();
        time.advance(Duration.ofSeconds(1));
        assertThat(replies).hasSize(2);
        assertThat(call).isCompleted();
    }

    @Test
    void cancellationAbortsAttemptWithoutBlamingInstance() {
        PendingCall<Object> call = start();

        call.cancel(true);

        assertThat(replies).singleElement().satisfies(reply -> assertThat(reply).isCancelled());
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
        assertThat(inFlight()).isZero();
    }

    @Test
    void cancellationAbortsBackoff() {
        PendingCall<Object> call = start(attempt -> {
            attempt.responded(503);
            return CompletableFuture.completedFuture("unavailable");
        });

        call.cancel(true);
        time.advance(Duration.ofSeconds(1));

        assertThat(attempts).hasSize(1);
        assertThat(inFlight()).isZero();
    }

    @Test
    void failsCallWithSendersException() {
        RuntimeException exception = new IllegalArgumentException("on purpose");

        PendingCall<Object> call = start(attempt -> {
            throw exception;
        });

        assertThat(call.handle((reply, failure) -> failure).getNow(null)).isSameAs(exception);
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
    }

    @Test
    void waitsForFirstLookupUntilTimeout() {
        setPolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        PendingCall<Object> call = new PendingCall<>(call(), this::send).start(new CompletableFuture<>());

        assertThat(call).isNotDone();
        time.advance(Duration.ofSeconds(1));

        assertThat(call.handle((reply, failure) -> failure).getNow(null))
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessageContaining("The instances of users are not known yet")
                .cause()
                .hasCauseInstanceOf(RegistryException.class)
                .hasRootCauseInstanceOf(SocketTimeoutException.class);
        assertThat(replies).isEmpty();
    }

    @Test
    void closingFailsCallsThatWaitForReplyOrRetry() {
        DelegatedCall inFlightCall = call();
        PendingCall<Object> inFlightFuture = new PendingCall<>(inFlightCall, this::send).start(null);
        DelegatedCall backoffCall = call();
        PendingCall<Object> backoffFuture = new PendingCall<Object>(backoffCall, attempt -> {
                    attempt.responded(503);
                    return CompletableFuture.completedFuture("unavailable");
                })
                .start(null);
        assertThat(backoffCall.outgoingCalls().isAnyRunning()).isTrue();

        inFlightCall.outgoingCalls().close();
        backoffCall.outgoingCalls().close();

        assertThat(List.of(inFlightFuture, backoffFuture))
                .map(call ->
                        ((ServiceCallException) call.handle((reply, e) -> e).getNow(null)).reason())
                .containsOnly(Reason.CLOSED);
        assertThat(replies.get(0)).isCancelled();
        assertThat(inFlight()).isZero();
    }

    @Test
    void callThatStartsAfterClosingDoesNotWaitForItsTimer() {
        setPolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        DelegatedCall delegatedCall = call();
        delegatedCall.outgoingCalls().close();

        PendingCall<Object> call = new PendingCall<>(delegatedCall, this::send).start(null);

        assertThat(call.handle((reply, e) -> e).getNow(null))
                .isInstanceOfSatisfying(
                        ServiceCallException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CLOSED));
    }

    @Test
    void sendsNothingIfRollcallClosesWhileAttemptStarts() {
        AtomicReference<PendingCall<Object>> call = new AtomicReference<>();
        observers.add(() -> (service, request, headers) -> new ObservedCall() {
            @Override
            public ObservedAttempt attempted(
                    ServiceInstance instance, Kind kind, BiConsumer<String, String> headerSetter) {
                call.get().abort();
                return ObservedAttempt.IGNORED;
            }
        });
        call.set(new PendingCall<>(call(), this::send));

        assertThat(call.get().start(null)).isCompletedExceptionally();
        assertThat(replies).isEmpty();
        assertThat(inFlight()).isZero();
    }

    @Test
    void closesDiscardedReplyAfterThreadsHaveStopped() {
        Executor stoppedThreads = task -> {
            throw new RejectedExecutionException();
        };
        AtomicBoolean closed = new AtomicBoolean();

        new PendingCall<Closeable>(call(environment(stoppedThreads)), attempt -> {
                    attempt.responded(503);
                    return CompletableFuture.completedFuture(() -> closed.set(true));
                })
                .start(null);

        assertThat(closed).isTrue();
    }

    @Test
    void failedAttemptIsNoSuccessIfCallIsCancelledDuringProbe() {
        idempotent = false;
        CallEnvironment stalledProbes = environment(task -> {});
        PendingCall<Object> call = new PendingCall<>(call(stalledProbes), this::send).start(null);
        replies.get(0).completeExceptionally(REFUSED);

        call.cancel(true);

        assertThat(attempts).extracting(CallAttemptEvent::outcome).doesNotContain(Outcome.SUCCESS);
        assertThat(replies).hasSize(1);
    }

    static List<Exception> timeoutsOfClients() {
        return List.of(
                new HttpTimeoutException("request timed out"),
                new UncheckedIOException(new SocketTimeoutException("Read timed out")));
    }

    @ParameterizedTest
    @MethodSource("timeoutsOfClients")
    void clientsOwnTimeoutKeepsItsType(Exception clientTimeout) {
        setRetryPolicy(retry -> retry.attempts(1));
        PendingCall<Object> call = start();

        replies.get(0).completeExceptionally(clientTimeout);

        assertThat(call.handle((reply, e) -> e).getNow(null)).isSameAs(clientTimeout);
        assertThat(ServiceCallException.find(clientTimeout).orElseThrow().reason())
                .isEqualTo(Reason.TIMEOUT);
    }

    @Test
    void timeoutThatAcceptsNoSuppressedExceptionIsWrapped() {
        setRetryPolicy(retry -> retry.attempts(1));
        RuntimeException immutableException =
                new RuntimeException("late", new SocketTimeoutException(), false, false) {};
        PendingCall<Object> call = start();

        replies.get(0).completeExceptionally(immutableException);

        assertThat(call.handle((reply, e) -> e).getNow(null))
                .isInstanceOf(SocketTimeoutException.class)
                .cause()
                .isInstanceOf(ServiceCallException.class)
                .hasCause(immutableException);
    }

    private CompletionStage<Object> send(CallAttempt attempt) {
        replies.add(new CompletableFuture<>());
        return replies.get(replies.size() - 1);
    }

    private PendingCall<Object> start() {
        return start(this::send);
    }

    private PendingCall<Object> start(AttemptSender<CompletionStage<Object>> sender) {
        return new PendingCall<>(call(), sender).start(null);
    }
}
