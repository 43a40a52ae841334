package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import java.io.IOException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

/** Tests when a call returns to an instance that has lost its connection. */
class LostConnectionTest extends DelegatedCalls {
    @Test
    void retriesIdempotentRequestOnOnlyInstanceUntilAttemptsAreUsed() throws IOException {
        instances(1);
        DelegatedCall call = call();

        DelegatedAttempt second = next(call, lose(call.first()));
        DelegatedAttempt third = next(call, lose(second));

        assertThat(failure(call, lose(third))).hasMessageContaining("the limit of attempts (3) is reached");
        assertThat(inFlight()).isZero();
    }

    @Test
    void prefersOtherInstance() throws IOException {
        instances(2);
        DelegatedCall call = call();

        DelegatedAttempt first = call.first();
        DelegatedAttempt second = next(call, lose(first));
        DelegatedAttempt third = next(call, lose(second));

        assertThat(second.instance()).isNotEqualTo(first.instance()).isEqualTo(third.instance());
    }

    @Test
    void returnsToFirstInstanceIfOtherInstanceIsDead() throws IOException {
        instances(2);
        DelegatedCall call = call();

        DelegatedAttempt first = call.first();
        DelegatedAttempt second = next(call, lose(first));
        DelegatedAttempt third = next(call, fail(second, AttemptFailure.NOT_SENT));

        assertThat(third.instance()).isEqualTo(first.instance());
    }

    @Test
    void stopsIfInstanceRefusesNewConnection() throws IOException {
        instances(1);
        DelegatedCall call = call();

        DelegatedAttempt second = next(call, lose(call.first()));

        assertThat(failure(call, fail(second, AttemptFailure.NOT_SENT)))
                .hasMessageContaining("there is no other instance")
                .hasMessageContaining("may have been processed");
    }

    @Test
    void neverRepeatsPost() throws IOException {
        instances(1);
        idempotent = false;
        DelegatedCall call = call();

        assertThat(failure(call, lose(call.first()))).hasMessageContaining("not idempotent");
    }

    @Test
    void doesNotRepeatRequestWhoseRedirectTargetIsDown() throws IOException {
        instances(1);
        DelegatedCall call = call();
        DelegatedAttempt first = call.first();

        first.recordFailureAfterSending(REFUSED);

        assertThat(call.next(first).reason()).isEqualTo("there is no other instance");
    }

    @Test
    void needsRetryBudget() throws IOException {
        instances(1);
        retry(retry -> retry.budget(0).minPerSecond(0));
        DelegatedCall call = call();

        assertThat(call.next(lose(call.first())).next()).isNull();
    }

    private static DelegatedAttempt lose(DelegatedAttempt attempt) {
        attempt.failed(AttemptFailure.CONNECTION_LOST, new SocketException("Connection reset"));
        return attempt;
    }
}
