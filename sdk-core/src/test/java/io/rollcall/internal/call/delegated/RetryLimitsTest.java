package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptSender;
import io.rollcall.event.RetrySuspendedEvent;
import io.rollcall.event.RetrySuspendedEvent.Limit;
import io.rollcall.internal.call.RetryLimits;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that retries add little load to a service that times out, and that calls still fail over. */
class RetryLimitsTest extends DelegatedCallFixture {
    private static final int CALLS = 50;

    /** The ways in which a caller learns that a request took too long. */
    enum Timeout {
        READ,
        ATTEMPT,
        SLOW_500,
        SLOW_502,
        SLOW_503,
        SLOW_504
    }

    @BeforeEach
    void callAllInstancesInTurn() {
        setPolicy(policy -> policy.attemptTimeout(Duration.ofSeconds(3))
                .retry(retry -> retry.onStatus(500, 502, 503, 504))
                .strategy(Strategies.roundRobin())
                .outlierDetection(OutlierDetection.disabled()));
    }

    @ParameterizedTest
    @EnumSource
    void sendsFewRetriesIfAllInstancesTimeOut(Timeout timeout) {
        makeCalls(timeOut(timeout));

        assertThat(attempts).hasSize(CALLS + 4);
        assertThat(suspensions).hasSize(CALLS).containsOnly(new RetrySuspendedEvent("users", Limit.THROTTLE));
        assertThat(inFlight()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void retriesEveryCallIfOneInstanceTimesOut(Timeout timeout) {
        Sender sender = attempt ->
                (attempt.instance().id().equals("u-1") ? timeOut(timeout) : respond(200, 2500)).send(attempt);

        assertThat(makeCalls(sender)).allSatisfy(call -> assertThat(call).isCompletedWithValue(200));
    }

    @ParameterizedTest
    @EnumSource
    void keepsRetryingWhileThirdAttemptsSucceed(Timeout timeout) {
        for (int i = 0; i < CALLS; i++) {
            assertThat(callAndFailTwice(timeOut(timeout))).isCompletedWithValue(200);
        }
    }

    @Test
    void keepsRetryingScatteredErrorsOfSlowService() {
        Random random = new Random(1);
        for (int i = 0; i < 10; i++) {
            makeCalls(
                    attempt -> respond(random.nextInt(5) == 0 ? 503 : 200, 1000).send(attempt));
        }

        assertThat(suspensions).hasSizeLessThan(5);
    }

    @Test
    void stopsSoonerIfRetriesTimeOutToo() {
        makeCall(timeOut(Timeout.READ));
        makeCall(timeOut(Timeout.READ));

        assertThat(attempts).hasSize(3 + 1);
    }

    @Test
    void explainsSuspensionInException() {
        makeCalls(timeOut(Timeout.READ));

        assertThat(makeCall(timeOut(Timeout.READ)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(SocketTimeoutException.class)
                .withMessageContaining("several instances are timing out, so retries are suspended");
    }

    @Test
    void retriesFastErrorsWhileThrottled() {
        makeCalls(timeOut(Timeout.READ));

        assertThat(callAndFailTwice(respond(503, 499))).isCompletedWithValue(200);
    }

    @Test
    void slowErrorsThatAreNotRetriedDoNotStopHedges() {
        setRetryPolicy(retry -> retry.onStatus(503));

        makeCalls(respond(500, 1000));

        assertThat(findHedgeLimit()).isNotEqualTo(Limit.THROTTLE);
    }

    @Test
    void resumesHedgesAfterEnoughSuccesses() {
        makeCalls(timeOut(Timeout.READ));
        makeCalls(respond(200, 1));
        makeCalls(respond(200, 1));
        assertThat(findHedgeLimit()).isEqualTo(Limit.THROTTLE);

        startCall(respond(200, 0));
        time.runDue();

        assertThat(findHedgeLimit()).isNull();
    }

    @Test
    void resumesHedgesOfQuietCallerAfterOneMinute() {
        makeCalls(timeOut(Timeout.READ));
        time.advance(Duration.ofSeconds(50));
        assertThat(findHedgeLimit()).isEqualTo(Limit.THROTTLE);

        time.advance(Duration.ofSeconds(10));

        assertThat(findHedgeLimit()).isNull();
    }

    @Test
    void reportsOtherLimits() {
        makeCalls(respond(503, 1));
        setRetryPolicy(retry -> retry.budget(0).minPerSecond(0));
        makeCall(respond(503, 1));

        assertThat(suspensions.stream().map(RetrySuspendedEvent::limit).distinct())
                .containsExactly(Limit.SUPPRESSION, Limit.BUDGET);
    }

    private @Nullable Limit findHedgeLimit() {
        try (Selection selection = balancer.select(RequestContext.empty())) {
            return new RetryLimits(balancer, event -> {}).acquirePermission(selection, RetryLimits.RetryType.HEDGE);
        }
    }

    private CompletableFuture<Integer> callAndFailTwice(Sender failure) {
        AtomicInteger count = new AtomicInteger();
        return makeCall(attempt -> (count.incrementAndGet() < 3 ? failure : respond(200, 1)).send(attempt));
    }

    /** Makes ten calls per second, and waits for their results. */
    private List<CompletableFuture<Integer>> makeCalls(Sender sender) {
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 1; i < CALLS; i++) {
            calls.add(startCall(sender));
            time.advance(Duration.ofMillis(100));
        }
        calls.add(makeCall(sender));
        return calls;
    }

    private CompletableFuture<Integer> makeCall(Sender sender) {
        CompletableFuture<Integer> call = startCall(sender);
        time.advance(Duration.ofSeconds(10));
        return call;
    }

    private CompletableFuture<Integer> startCall(Sender sender) {
        return new PendingCall<Integer>(call(), sender).start(null);
    }

    private Sender timeOut(Timeout timeout) {
        return switch (timeout) {
            case READ ->
                attempt -> completeAfter(2000)
                        .thenCompose(ignored ->
                                CompletableFuture.failedFuture(new SocketTimeoutException("Read timed out")));
            case ATTEMPT -> attempt -> new CompletableFuture<>();
            case SLOW_500 -> respond(500, 500);
            case SLOW_502 -> respond(502, 500);
            case SLOW_503 -> respond(503, 1000);
            case SLOW_504 -> respond(504, 2000);
        };
    }

    private Sender respond(int status, long millis) {
        return attempt -> completeAfter(millis).thenApply(ignored -> {
            attempt.responded(status);
            return status;
        });
    }

    private CompletableFuture<?> completeAfter(long millis) {
        return CompletableFuture.runAsync(() -> {}, task -> time.schedule(task, millis, TimeUnit.MILLISECONDS));
    }

    private interface Sender extends AttemptSender<CompletionStage<Integer>> {}
}
