package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.call.ManagedAttempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StopTimerTest extends DelegatedCallFixture {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Test
    void eitherTimeoutOrSenderWinsEachAttempt() {
        setPolicy(policy -> policy.attemptTimeout(TIMEOUT));
        List<ManagedAttempt> sentAttempts = new ArrayList<>();
        List<CompletableFuture<String>> replies = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        CompletableFuture<String> call = new PendingCall<String>(call(environment()), attempt -> {
                    sentAttempts.add((ManagedAttempt) attempt);
                    return replies.get(sentAttempts.size() - 1);
                })
                .start(null);

        time.advance(TIMEOUT);
        assertThat(sentAttempts.get(0).stopTimer()).isFalse();
        assertThat(replies.get(0)).isCancelled();

        assertThat(sentAttempts.get(1).stopTimer()).isTrue();
        time.advance(TIMEOUT);
        assertThat(sentAttempts.get(1).stopTimer()).isTrue();
        replies.get(1).complete("second");
        assertThat(call).isCompletedWithValue("second");
    }
}
