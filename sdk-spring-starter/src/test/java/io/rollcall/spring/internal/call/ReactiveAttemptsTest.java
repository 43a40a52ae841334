package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReactiveAttemptsTest {

    @Test
    void closesReplyOfCallThatCompletesDuringCancellation() {
        AtomicBoolean closed = new AtomicBoolean();
        CompletableFuture<AutoCloseable> call = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                complete(() -> closed.set(true));
                return super.cancel(interrupt);
            }
        };

        new ReactiveAttempts().toMono(call).subscribe().dispose();

        assertThat(closed).isTrue();
    }
}
