package io.rollcall.internal.call.shared;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how long shutdown waits for outgoing calls. */
class CallDrainTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final CallEnvironment calls = CallEnvironment.of(
            new SdkRuntime(time, Randomness.seeded(7), time, Runnable::run, Runnable::run),
            Runnable::run,
            CallConfig.on(Thread::new));
    private final OutgoingCalls outgoing = calls.outgoing();

    @Test
    @Tag("F62")
    void anIdleProcessDoesNotWait() {
        outgoing.recordStart();
        outgoing.recordEnd();

        assertThat(new CallDrain(calls).whenOver(ofSeconds(10))).isCompletedWithValue(true);
    }

    @Test
    @Tag("F62")
    void aRequestMayNeedSeveralCalls() {
        outgoing.recordStart();
        CompletableFuture<Boolean> over = new CallDrain(calls).whenOver(ofSeconds(10));

        time.advance(ofSeconds(3));
        outgoing.recordEnd();
        time.advance(ofMillis(150));
        outgoing.recordStart();
        outgoing.recordEnd(); // This falls between two checks.
        time.advance(ofMillis(180));
        assertThat(over).isNotDone();

        time.advance(ofMillis(60));
        assertThat(over).isCompletedWithValue(true);
    }

    @Test
    void aCallThatEndedWhileTheProcessDrainedMayBeFollowedByAnother() {
        CallDrain last = new CallDrain(calls);
        outgoing.recordStart();
        outgoing.recordEnd();

        CompletableFuture<Boolean> over = last.whenOver(ofSeconds(10));
        assertThat(over).isNotDone();

        time.advance(ofMillis(200));
        assertThat(over).isCompletedWithValue(true);
    }

    @Test
    void theWaitIsBounded() {
        outgoing.recordStart();
        CompletableFuture<Boolean> over = new CallDrain(calls).whenOver(ofSeconds(10));

        time.advance(ofMillis(9_900));
        assertThat(over).isNotDone();

        time.advance(ofMillis(100));
        assertThat(over).isCompletedWithValue(false);
        assertThat(new CallDrain(calls).whenOver(ZERO)).isCompletedWithValue(false);
    }
}
