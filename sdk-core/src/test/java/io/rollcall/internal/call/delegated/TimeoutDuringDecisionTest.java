package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallRequest;
import io.rollcall.call.ObservedCall;
import io.rollcall.internal.call.AttemptResult.Failed;
import io.rollcall.internal.call.AttemptResult.Progress;
import io.rollcall.internal.call.CallBounds;
import io.rollcall.internal.call.CallHistory;
import io.rollcall.internal.call.CallState;
import io.rollcall.internal.call.RetryDecision;
import io.rollcall.internal.call.TimeLimit;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeoutDuringDecisionTest extends DelegatedCallFixture {
    /** Without a reason, the caller would get the library's exception, and not learn that its POST may be stored. */
    @Test
    void timerThatCancelsCallIsNotMistakenForCaller() throws IOException {
        setPolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        CallBounds bounds = new ExpiringAfterFirstQuestion(new PolicyBounds(balancer.policy(), time).limit());
        CallState state = new CallState(
                balancer,
                CallRequest.nonIdempotent("order"),
                environment(),
                bounds,
                new CallHistory(),
                ObservedCall.IGNORED);
        Failed failure = new Failed(
                call().startFirstAttempt().selection(),
                Progress.SENT,
                AttemptFailure.CONNECTION_LOST,
                new EOFException(),
                false);

        assertThat(RetryDecision.after(failure, state).reason()).isNotNull();
    }

    /** The timer of an OkHttp call both expires and cancels it. */
    private static final class ExpiringAfterFirstQuestion implements CallBounds {
        private final TimeLimit limit;
        private int questions;

        ExpiringAfterFirstQuestion(TimeLimit limit) {
            this.limit = limit;
        }

        @Override
        public boolean isExpired() {
            return ++questions > 1;
        }

        @Override
        public boolean isCancelled() {
            return isExpired();
        }

        @Override
        public TimeLimit limit() {
            return limit;
        }

        @Override
        public Duration timeLeft() {
            return Duration.ZERO;
        }
    }
}
