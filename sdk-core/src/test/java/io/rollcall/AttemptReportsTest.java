package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.call.ManagedAttempt;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.RecordingObserver;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the effects of what an application's own client reports about its attempts. */
class AttemptReportsTest {
    private static final CallRequest GET = CallRequest.http("GET", "/");
    private static final CallRequest POST = CallRequest.http("POST", "/");

    /** The server only accepts Rollcall's probes. The senders of these tests make up their results. */
    @AutoClose
    private static final HttpInstance SERVER = HttpInstance.start("users", "u-1");

    private final List<Outcome> outcomes = new CopyOnWriteArrayList<>();
    private final AtomicLong transferredBytes = new AtomicLong();
    private final RecordingObserver observer = new RecordingObserver();

    @AutoClose
    private final Rollcall rollcall = LongTimeouts.builder()
            .registry("static:users=" + SERVER.instance().build().authority()
                    + ";orders=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4")
            .service("orders", policy -> policy.retry(retry -> retry.attempts(2)))
            .outgoingCallsTimeout(Duration.ofHours(1)) // Closing hangs if an attempt still counts as running.
            .callObserver(observer)
            .listener(new InstrumentationListener() {
                @Override
                public void onFinished(ServiceInstance instance, Outcome outcome) {
                    outcomes.add(outcome);
                }

                @Override
                public void onTransferred(ServiceInstance instance, long bytes) {
                    transferredBytes.addAndGet(bytes);
                }
            })
            .build();

    private final DiscoveredService users = rollcall.service("users");

    @Test
    void refusedConnectionsLeaveAttemptForRetryOfErrorStatus() throws IOException {
        AtomicInteger attempts = new AtomicInteger();

        int status = rollcall.service("orders").call(GET, attempt -> switch (attempts.incrementAndGet()) {
            case 1, 2 ->
                throw new ConnectException(
                        "Connection refused: " + attempt.instance().authority());
            case 3 -> respond(attempt, 503, Map.of());
            default -> respond(attempt, 200, Map.of());
        });

        assertThat(status).isEqualTo(200);
    }

    @Test
    void retriesPostThatInstanceRejectedUnprocessed() throws IOException {
        AtomicInteger attempts = new AtomicInteger();

        int status = rollcall.service("orders")
                .call(
                        POST,
                        attempt -> attempts.incrementAndGet() == 1
                                ? respond(attempt, 503, Map.of(RollcallHeaders.REFUSED, "true"))
                                : respond(attempt, 200, Map.of()));

        assertThat(status).isEqualTo(200);
    }

    @Test
    void listsAttemptThatSenderReportedWithoutCause() {
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> rollcall.service("orders").call(GET, attempt -> {
                    if (attempts.incrementAndGet() > 1) {
                        throw new ProtocolException("Unexpected status line");
                    }
                    attempt.failed(AttemptFailure.REJECTED, null);
                    return null;
                }))
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.attempts()).hasSize(2))
                .hasMessageContaining("an invalid response is not retried");
    }

    @Test
    void offersShorterRetryAfterOfEarlierAttempt() throws IOException {
        Iterator<String> delays = List.of("2", "30").iterator();

        CallAttempt lastAttempt = rollcall.service("orders").call(GET, attempt -> {
            respond(attempt, 503, Map.of("Retry-After", delays.next()));
            return attempt;
        });

        assertThat(lastAttempt.shorterRetryAfter()).isEqualTo("2");
    }

    @Test
    void responseResetsCountOfLostConnections() throws IOException {
        for (int i = 0; i < 3; i++) {
            loseConnection();
            users.call(POST, attempt -> "ok");
        }

        await().until(() -> outcomes.size() == 6);
        assertThat(outcomes).containsOnly(Outcome.CANCELLED, Outcome.SUCCESS);
    }

    @Test
    void observerSeesCauseOfLostConnectionThatDoesNotCountAgainstInstance() {
        loseConnection();

        assertThat(observer.attempts()).singleElement().asString().endsWith(" SocketException");
    }

    @ParameterizedTest
    @CsvSource({"CONNECTION_LOST, CONNECTION_ERROR", "TIMEOUT, TIMEOUT", "CANCELLED, SUCCESS"})
    void failureOfBodyCountsUnlessCallerCancelled(AttemptFailure failure, Outcome outcome) throws IOException {
        openResponse().failed(failure, new IOException("The body is incomplete."));

        assertThat(outcomes).containsExactly(outcome);
    }

    @Test
    void countsBytesThatArriveAfterHeaders() throws IOException {
        CallAttempt attempt = openResponse();

        attempt.transferred(42);
        attempt.close();

        assertThat(transferredBytes).hasValue(42);
    }

    @Test
    void countsBytesOfRequestWhoseRedirectFailed() {
        assertThatThrownBy(() -> users.call(POST, attempt -> {
                    attempt.keepOpen();
                    attempt.transferred(42);
                    throw new ConnectException("Connection refused: 10.0.0.9:80");
                }))
                .isInstanceOf(ServiceCallException.class);

        assertThat(transferredBytes).hasValue(42);
    }

    @Test
    void ignoredOutcomeDoesNotCountAgainstInstance() throws IOException {
        users.call(POST, attempt -> {
            ((ManagedAttempt) attempt).ignoreOutcome();
            return respond(attempt, 500, Map.of());
        });

        assertThat(outcomes).containsExactly(Outcome.CANCELLED);
    }

    @Test
    void leakedResponseEndsAttemptThatIsStillReachable() throws IOException {
        ManagedAttempt attempt = (ManagedAttempt) openResponse();
        attempt.detectLeakOf(new Object());

        await().until(() -> {
            System.gc();
            rollcall.service("orders").call(GET, other -> respond(other, 404, Map.of()));
            return outcomes.contains(Outcome.SUCCESS);
        });

        Reference.reachabilityFence(attempt);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Connection refused: 10.0.0.9:80", "Connection refused"})
    void asynchronousPostFailsIfTargetOfRedirectIsDown(String message) {
        CompletableFuture<String> reply =
                users.callAsync(POST, attempt -> CompletableFuture.failedFuture(new ConnectException(message)));

        assertThat(reply)
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.mayHaveBeenProcessed()).isTrue());
        assertThat(observer.callOutcomes()).containsExactly("failed ConnectException");
        assertThat(observer.attempts()).singleElement().asString().endsWith(" ConnectException");
    }

    private static int respond(CallAttempt attempt, int status, Map<String, String> headers) {
        attempt.responded(status, headers::get);
        return status;
    }

    private CallAttempt openResponse() throws IOException {
        return users.call(GET, attempt -> {
            attempt.keepOpen();
            attempt.responded(200);
            return attempt;
        });
    }

    private void loseConnection() {
        assertThatThrownBy(() -> users.call(POST, attempt -> {
                    throw new SocketException("Connection reset");
                }))
                .isInstanceOf(ServiceCallException.class);
    }
}
