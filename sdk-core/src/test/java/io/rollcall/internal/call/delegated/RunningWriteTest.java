package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallRequest;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a PUT or DELETE is repeated although its first copy may still be running. */
class RunningWriteTest extends DelegatedCallFixture {
    private static final CallRequest.Simple PUT = CallRequest.http("PUT", "/orders/1");

    enum Timeout {
        READ_TIMEOUT,
        STATUS_504;

        void report(DelegatedAttempt attempt) {
            if (this == READ_TIMEOUT) {
                attempt.failed(AttemptFailure.TIMEOUT, new SocketTimeoutException("Read timed out"));
            } else {
                attempt.responded(504);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void isSentOnceByDefault(Timeout timeout) throws IOException {
        assertThat(isRetried(PUT, timeout::report)).isFalse();
        assertThat(isRetried(CallRequest.http("DELETE", "/orders/1"), timeout::report))
                .isFalse();
        assertThat(isRetried(PUT.and(RequestContext.NAME, "save"), timeout::report))
                .isFalse();
        assertThat(isRetried(CallRequest.http("GET", "/orders/1"), timeout::report))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void isRetriedWithKeyOrDeclarationOrAttemptTimeout(Timeout timeout) throws IOException {
        assertThat(isRetried(PUT.and(RollcallHeaders.IDEMPOTENCY_KEY, "1"), timeout::report))
                .isTrue();
        assertThat(isRetried(CallRequest.idempotent("save").and(RequestContext.METHOD, "PUT"), timeout::report))
                .isTrue();

        setPolicy(policy -> policy.attemptTimeout(Duration.ofSeconds(1)));
        assertThat(isRetried(PUT, timeout::report)).isTrue();
    }

    @Test
    void isRetriedAfterOtherFailures() throws IOException {
        assertThat(isRetried(PUT, attempt -> attempt.responded(502))).isTrue();
        assertThat(isRetried(PUT, attempt -> fail(attempt, AttemptFailure.NOT_SENT)))
                .isTrue();
        assertThat(isRetried(PUT, attempt -> {
                    attempt.markUnsent();
                    Timeout.READ_TIMEOUT.report(attempt);
                }))
                .isTrue();
    }

    private boolean isRetried(CallRequest request, Consumer<DelegatedAttempt> result) throws IOException {
        DelegatedCall call = new DelegatedCall(balancer, request, environment());
        DelegatedAttempt attempt = call.startFirstAttempt();
        result.accept(attempt);
        return call.decideRetry(attempt).next() != null;
    }
}
