package io.rollcall.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class CallbackFailuresTest {
    @Test
    void warnsOnceForEachCallback() {
        Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
        CallbackFailures failures = new CallbackFailures(
                new EventRecordingLogger(new SubstituteLogger("callbacks", events, false), events));
        Runnable listener = () -> {};
        Runnable otherListener = () -> {};

        failures.record("A listener failed.", listener, new IllegalStateException());
        failures.record("A listener failed.", listener, new IllegalStateException());
        failures.record("A listener failed.", otherListener, new IllegalStateException());

        assertThat(events)
                .extracting(SubstituteLoggingEvent::getLevel)
                .containsExactly(Level.WARN, Level.DEBUG, Level.WARN);
    }
}
