package io.rollcall.registry.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.WatchEvents;
import io.rollcall.registry.support.Watches;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link WatchEvents} and {@link Watches} as an outside backend uses them. */
class WatchLifecycleTest {
    private final RecordingListener listener = new RecordingListener();
    private final WatchEvents events = new WatchEvents(listener);
    private final AtomicInteger cancellations = new AtomicInteger();

    @BeforeEach
    void countCancellations() {
        events.onClose(cancellations::incrementAndGet);
    }

    @Test
    void errorInReaderEndsWholeWatch() {
        newWatches(Runnable::run).start(events, WatchLifecycleTest::runOutOfMemory);

        assertClosedWithEnds(1);
        assertThat(listener.awaitEnd())
                .hasCauseInstanceOf(OutOfMemoryError.class)
                .hasMessageEndingWith("Next: check the process's limits for memory and threads.");
    }

    @Test
    void endsNormallyIfReaderReturns() {
        newWatches(Runnable::run).start(events, () -> {});

        assertClosedWithEnds(1);
        assertThat(listener.awaitEnd()).isNull();
    }

    @Test
    void endsIfReaderGetsNoThread() {
        newWatches(task -> runOutOfMemory()).start(events, events::reportAlive);

        assertClosedWithEnds(1);
    }

    @Test
    void endsIfBackendCloses() {
        RegistryException cause = new RegistryException(RegistryException.Kind.UNAVAILABLE, "closed");
        Watches watches = newWatches(task -> {});
        watches.start(events, events::reportAlive);

        watches.end(cause);

        assertClosedWithEnds(1);
        assertThat(listener.awaitEnd()).isSameAs(cause);
    }

    @Test
    void reportsNoFailureAfterClose() {
        events.close();
        events.run(WatchLifecycleTest::runOutOfMemory);

        assertClosedWithEnds(0);
    }

    @Test
    void runsEveryCloseActionEvenIfItIsLateOrAnotherFails() {
        events.onClose(WatchLifecycleTest::runOutOfMemory);
        events.onClose(cancellations::incrementAndGet);
        events.close();
        events.onClose(cancellations::incrementAndGet);

        assertThat(cancellations).hasValue(3);
    }

    @Test
    void closesIfItsEndCannotBeReported() {
        WatchEvents failingEvents = new WatchEvents(new RecordingListener() {
            @Override
            public void onEnd(@Nullable RegistryException cause) {
                runOutOfMemory();
            }
        });
        failingEvents.onClose(cancellations::incrementAndGet);

        assertThatThrownBy(() -> failingEvents.end(null)).isInstanceOf(OutOfMemoryError.class);

        assertThat(failingEvents.isClosed()).isTrue();
        assertThat(cancellations).hasValue(1);
    }

    private void assertClosedWithEnds(int endCount) {
        events.reportAlive();
        assertThat(listener.keepAlives()).isZero();
        assertThat(listener.ends()).isEqualTo(endCount);
        assertThat(cancellations).hasValue(1);
    }

    private static Watches newWatches(Executor pool) {
        BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofMinutes(1));
        return new Watches("test", new SharedThreads(context.threads().timer(), pool));
    }

    private static void runOutOfMemory() {
        throw new OutOfMemoryError("on purpose");
    }
}
