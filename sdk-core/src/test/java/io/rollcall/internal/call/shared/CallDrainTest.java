package io.rollcall.internal.call.shared;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how long shutdown waits for outgoing calls. */
class CallDrainTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final CallEnvironment calls = CallEnvironment.of(
            new SdkRuntime(time, Randomness.seeded(7), time, Runnable::run, Runnable::run),
            Runnable::run,
            CallConfig.defaults(Thread::new));
    private final OutgoingCalls outgoing = calls.outgoingCalls();

    @Test
    void doesNotWaitIfIdle() {
        outgoing.recordStart();
        outgoing.recordEnd();

        assertThat(new CallDrain(calls).whenDrained(ofSeconds(10))).isCompletedWithValue(true);
    }

    @Test
    void waitsForConsecutiveCalls() {
        outgoing.recordStart();
        CompletableFuture<Boolean> drainResult = new CallDrain(calls).whenDrained(ofSeconds(10));

        time.advance(ofSeconds(3));
        outgoing.recordEnd();
        time.advance(ofMillis(150));
        outgoing.recordStart();
        outgoing.recordEnd(); // This falls between two checks.
        time.advance(ofMillis(180));
        assertThat(drainResult).isNotDone();

        time.advance(ofMillis(60));
        assertThat(drainResult).isCompletedWithValue(true);
    }

    @Test
    void waitsForFollowUpOfCallThatCompletedDuringDrain() {
        CallDrain drain = new CallDrain(calls);
        outgoing.recordStart();
        outgoing.recordEnd();

        CompletableFuture<Boolean> drainResult = drain.whenDrained(ofSeconds(10));
        assertThat(drainResult).isNotDone();

        time.advance(ofMillis(200));
        assertThat(drainResult).isCompletedWithValue(true);
    }

    @Test
    void waitsBrieflyForCallerToAskForBody() {
        OpenResponses.Entry response = trackUnreadResponse();
        CompletableFuture<Boolean> drainResult = new CallDrain(calls).whenDrained(ofSeconds(10));

        time.advance(ofMillis(150));
        response.markBeingRead();
        time.advance(ofSeconds(3));
        assertThat(drainResult).isNotDone();

        calls.openResponses().untrack(response);
        time.advance(ofMillis(200));
        assertThat(drainResult).isCompletedWithValue(true);
    }

    @Test
    void waitsForUnreadResponseThatArrivesDuringDrain() {
        outgoing.recordStart();
        CompletableFuture<Boolean> drainResult = new CallDrain(calls).whenDrained(ofSeconds(10));

        OpenResponses.Entry response = trackUnreadResponse();
        outgoing.recordEnd();
        time.advance(ofSeconds(3));
        assertThat(drainResult).isNotDone();

        calls.openResponses().untrack(response);
        time.advance(ofMillis(200));
        assertThat(drainResult).isCompletedWithValue(true);
    }

    @Test
    void stopsWaitingForResponseThatNobodyReads() {
        trackUnreadResponse();
        CompletableFuture<Boolean> drainResult = new CallDrain(calls).whenDrained(ofSeconds(10));

        time.advance(ofMillis(200));

        assertThat(drainResult).isCompletedWithValue(true);
    }

    private OpenResponses.Entry trackUnreadResponse() {
        LoadBalancer balancer = LoadBalancer.builder("users").build();
        balancer.update(
                List.of(ServiceInstance.named("users").host("127.0.0.1").port(9).build()));
        return calls.openResponses().track(this, balancer.select(RequestContext.empty()), 200, "text/plain");
    }

    @Test
    void stopsWaitingAfterTimeout() {
        outgoing.recordStart();
        CompletableFuture<Boolean> drainResult = new CallDrain(calls).whenDrained(ofSeconds(10));

        time.advance(ofMillis(9_900));
        assertThat(drainResult).isNotDone();

        time.advance(ofMillis(100));
        assertThat(drainResult).isCompletedWithValue(false);
        assertThat(new CallDrain(calls).whenDrained(ZERO)).isCompletedWithValue(false);
    }
}
