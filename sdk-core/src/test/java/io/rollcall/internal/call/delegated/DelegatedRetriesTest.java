package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.rollcall.call.AttemptFailure;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.call.RetryDecision;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which attempts are retried. */
class DelegatedRetriesTest extends DelegatedCallFixture {
    @Test
    void failedConnectionIsTriedAtEachOtherInstance() throws IOException {
        DelegatedCall call = call();

        DelegatedAttempt first = call.startFirstAttempt();
        DelegatedAttempt second = nextAttempt(call, fail(first, AttemptFailure.NOT_SENT));
        DelegatedAttempt third = nextAttempt(call, fail(second, AttemptFailure.NOT_SENT));
        third.assumeSuccessIfUnreported();
        third.close();

        assertThat(List.of(first, second, third))
                .extracting(attempt -> attempt.instance().id())
                .containsExactlyInAnyOrder("u-1", "u-2", "u-3");
        assertThat(attempts)
                .extracting(CallAttemptEvent::kind, CallAttemptEvent::outcome)
                .containsExactly(
                        tuple(Kind.FIRST, Outcome.CONNECTION_REFUSED),
                        tuple(Kind.RETRY, Outcome.CONNECTION_REFUSED),
                        tuple(Kind.RETRY, Outcome.SUCCESS));
        assertThat(inFlight()).isZero();
    }

    @Test
    void failsIfNoOtherInstanceExists() throws IOException {
        setInstanceCount(1);
        DelegatedCall call = call();

        assertThat(failure(call, fail(call.startFirstAttempt(), AttemptFailure.NOT_SENT)))
                .hasMessageContaining("there is no other instance.");
    }

    @Test
    void retriesSpendTheBudgetOfTheService() throws IOException {
        setRetryPolicy(retry -> retry.budget(0).minPerSecond(1));

        for (int i = 0; i < 3; i++) {
            DelegatedCall retriedCall = call();
            nextAttempt(retriedCall, fail(retriedCall.startFirstAttempt(), AttemptFailure.TIMEOUT));
        }
        DelegatedCall rejectedCall = call();
        assertThat(failure(rejectedCall, fail(rejectedCall.startFirstAttempt(), AttemptFailure.TIMEOUT)))
                .hasMessageContaining("the retry budget of the service is exhausted.");
    }

    @Test
    void retriesAllCallsOfDeadInstance() throws IOException {
        setInstanceCount(2);
        List<DelegatedCall> calls = new ArrayList<>();
        List<DelegatedAttempt> first = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            calls.add(call());
            first.add(calls.get(i).startFirstAttempt());
        }

        int lostCalls = 0;
        for (int i = 0; i < calls.size(); i++) {
            if (first.get(i).instance().id().equals("u-1")) {
                lostCalls++;
                nextAttempt(calls.get(i), fail(first.get(i), AttemptFailure.CONNECTION_LOST));
            }
        }
        assertThat(lostCalls).isGreaterThan(20);
    }

    @Test
    void refusedConnectionUsesNoAttemptOrBudget() throws IOException {
        setRetryPolicy(retry -> retry.attempts(2).budget(0).minPerSecond(0));
        setInstanceCount(5);

        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        for (int refusals = 0; refusals < 4; refusals++) {
            attempt = nextAttempt(call, fail(attempt, AttemptFailure.NOT_SENT));
        }
        assertThat(failure(call, fail(attempt, AttemptFailure.NOT_SENT)))
                .hasMessageContaining("there is no other instance.");
    }

    @Test
    void countsRefusalsAsAttemptsIfAllInstancesRefuse() throws IOException {
        refusedConnectionUsesNoAttemptOrBudget();

        DelegatedCall call = call();
        DelegatedAttempt last = nextAttempt(call, fail(call.startFirstAttempt(), AttemptFailure.NOT_SENT));
        assertThat(failure(call, fail(last, AttemptFailure.NOT_SENT)))
                .hasMessageContaining("the limit of attempts (2) is reached.");
        assertThat(inFlight()).isZero();
    }

    @Test
    void countsConnectTimeoutAsAttempt() throws IOException {
        setRetryPolicy(retry -> retry.attempts(2).budget(0).minPerSecond(0));
        IOException timeout = new SocketTimeoutException("Connect timed out");
        DelegatedCall call = call();

        DelegatedAttempt first = call.startFirstAttempt();
        first.failed(AttemptFailure.NOT_SENT, timeout);
        DelegatedAttempt second = nextAttempt(call, first);
        second.failed(AttemptFailure.NOT_SENT, timeout);

        assertThat(failure(call, second)).hasMessageContaining("the limit of attempts (2) is reached.");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("left out: u-1, u-2 not reachable (no connection could be made)");
    }

    @Test
    void neverRetriesIfAttemptLimitIsOne() throws IOException {
        setRetryPolicy(retry -> retry.attempts(1));

        assertThat(isRetried(AttemptFailure.NOT_SENT)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTION_LOST", "TIMEOUT"})
    void retriesPossiblyProcessedRequestOnlyIfIdempotent(AttemptFailure failure) throws IOException {
        assertThat(isRetried(failure)).isTrue();
        idempotent = false;
        assertThat(isRetried(failure)).isFalse();
        idempotent = true;
        replayable = false;
        assertThat(isRetried(failure)).isFalse();
    }

    @Test
    void retriesUnprocessedRequestIfReplayable() throws IOException {
        idempotent = false;
        assertThat(isRetried(AttemptFailure.REJECTED)).isTrue();
        replayable = false;
        assertThat(isRetried(AttemptFailure.REJECTED)).isFalse();
        assertThat(isRetried(AttemptFailure.NOT_SENT)).isTrue();
    }

    @Test
    void timeoutsAreNotRetriedIfThePolicySaysSo() throws IOException {
        setRetryPolicy(retry -> retry.onTimeout(false));

        assertThat(isRetried(AttemptFailure.TIMEOUT)).isFalse();
    }

    @Test
    void statusOfThePolicyIsRetriedAfterABackoff() throws IOException {
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.responded(503, header -> null);

        RetryDecision decision = call.decideRetry(attempt);
        call.cancel(nextSelection(decision));

        assertThat(decision.delay()).isBetween(Duration.ofMillis(12), Duration.ofMillis(25));
        assertThat(nextSelection(decision).instance().id())
                .isNotEqualTo(attempt.instance().id());
        assertThat(inFlight()).isZero();
    }

    @Test
    void retriesRejectedRequestImmediately() throws IOException {
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.responded(429, Map.of("Retry-After", "60", RollcallHeaders.REFUSED, "true")::get);

        RetryDecision decision = call.decideRetry(attempt);
        call.cancel(nextSelection(decision));

        assertThat(decision.delay()).isZero();
        assertThat(nextSelection(decision).instance().id())
                .isNotEqualTo(attempt.instance().id());
        assertThat(inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 503})
    void retriesSoleInstanceAfterRetryAfter(int status) throws IOException {
        setRetryPolicy(retry -> retry.onStatus(500, 503));
        setInstanceCount(1);
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.responded(status, Map.of("Retry-After", "1")::get);

        RetryDecision decision = call.decideRetry(attempt);

        assertThat(decision.delay()).isEqualTo(Duration.ofSeconds(1));
        assertThat(nextSelection(decision).instance().id()).isEqualTo("u-1");
    }

    @Test
    void sparesOverloadedInstanceUntilItsRetryAfterHasPassed() throws IOException {
        setPolicy(policy -> policy.strategy(Strategies.roundRobin()));
        AtomicInteger rejections = new AtomicInteger();

        for (int i = 0; i < 2_000; i++) {
            if (i == 1_000) {
                rejections.set(0);
            }
            call().execute(attempt -> {
                if (attempt.instance().id().equals("u-1")) {
                    rejections.incrementAndGet();
                    attempt.responded(503, Map.of("Retry-After", "300")::get);
                }
                return "reply";
            });
            time.advance(Duration.ofMillis(2)); // A pause starts only if the instance has had enough calls.
        }

        assertThat(rejections).hasValue(0);
    }

    @Test
    void otherStatusesEndTheCall() throws IOException {
        DelegatedCall call = call();
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.responded(500, header -> null);

        assertThat(failure(call, attempt)).isNull();
    }

    @Test
    void waitingEndsWhenTheThreadIsInterrupted() throws IOException {
        assertThatThrownBy(() -> call().execute(attempt -> {
                    attempt.responded(503, header -> null);
                    Thread.currentThread().interrupt();
                    return "unavailable";
                }))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(inFlight()).isZero();
    }

    private boolean isRetried(AttemptFailure failure) throws IOException {
        DelegatedCall call = call();
        Selection selection =
                call.decideRetry(fail(call.startFirstAttempt(), failure)).next();
        if (selection != null) {
            call.cancel(selection);
        }
        return selection != null;
    }
}
