package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import java.io.IOException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

/** Tests when a call returns to an instance that has lost its connection. */
class LostConnectionTest extends DelegatedCallFixture {
    @Test
    void retriesIdempotentRequestOnOnlyInstanceUntilAttemptsAreUsed() throws IOException {
        setInstanceCount(1);
        DelegatedCall call = call();

        DelegatedAttempt second = nextAttempt(call, loseConnection(call.startFirstAttempt()));
        DelegatedAttempt third = nextAttempt(call, loseConnection(second));

        assertThat(failure(call, loseConnection(third))).hasMessageContaining("the limit of attempts (3) is reached");
        assertThat(inFlight()).isZero();
    }

    @Test
    void prefersOtherInstance() throws IOException {
        setInstanceCount(2);
        DelegatedCall call = call();

        DelegatedAttempt first = call.startFirstAttempt();
        DelegatedAttempt second = nextAttempt(call, loseConnection(first));
        DelegatedAttempt third = nextAttempt(call, loseConnection(second));

        assertThat(second.instance()).isNotEqualTo(first.instance()).isEqualTo(third.instance());
    }

    @Test
    void returnsToFirstInstanceIfOtherInstanceIsDead() throws IOException {
        setInstanceCount(2);
        DelegatedCall call = call();

        DelegatedAttempt first = call.startFirstAttempt();
        DelegatedAttempt second = nextAttempt(call, loseConnection(first));
        DelegatedAttempt third = nextAttempt(call, fail(second, AttemptFailure.NOT_SENT));

        assertThat(third.instance()).isEqualTo(first.instance());
    }

    @Test
    void stopsIfInstanceRefusesNewConnection() throws IOException {
        setInstanceCount(1);
        DelegatedCall call = call();

        DelegatedAttempt second = nextAttempt(call, loseConnection(call.startFirstAttempt()));

        assertThat(failure(call, fail(second, AttemptFailure.NOT_SENT)))
                .hasMessageContaining("there is no other instance")
                .hasMessageContaining("may have been processed");
    }

    @Test
    void neverRetriesPost() throws IOException {
        setInstanceCount(1);
        idempotent = false;
        DelegatedCall call = call();

        assertThat(failure(call, loseConnection(call.startFirstAttempt()))).hasMessageContaining("not idempotent");
    }

    @Test
    void doesNotRepeatRequestWhoseRedirectTargetIsDown() throws IOException {
        setInstanceCount(1);
        DelegatedCall call = call();
        DelegatedAttempt first = call.startFirstAttempt();

        first.recordFailureAfterSending(REFUSED);

        assertThat(call.decideRetry(first).reason()).isEqualTo("there is no other instance");
    }

    @Test
    void needsRetryBudget() throws IOException {
        setInstanceCount(1);
        setRetryPolicy(retry -> retry.budget(0).minPerSecond(0));
        DelegatedCall call = call();

        assertThat(call.decideRetry(loseConnection(call.startFirstAttempt())).next())
                .isNull();
    }

    private static DelegatedAttempt loseConnection(DelegatedAttempt attempt) {
        attempt.failed(AttemptFailure.CONNECTION_LOST, new SocketException("Connection reset"));
        return attempt;
    }
}
