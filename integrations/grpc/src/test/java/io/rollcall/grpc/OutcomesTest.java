package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.call.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the table in docs/integrations/grpc.md that maps call results to outcomes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OutcomesTest {
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final GreeterFleet fleet = new GreeterFleet();
    private GreeterServer server;
    private ManagedChannel channel;

    @BeforeAll
    void start() throws IOException {
        server = fleet.server("a").answering("nothing", answer -> {});
        channel = fleet.channel();
        greet(channel);
    }

    @BeforeEach
    void forget() {
        await().until(() -> !fleet.outcomes.isEmpty());
        fleet.outcomes.clear();
    }

    @AfterAll
    void close() {
        fleet.close();
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_ARGUMENT, CLIENT_ERROR",
        "NOT_FOUND, CLIENT_ERROR",
        "ALREADY_EXISTS, CLIENT_ERROR",
        "PERMISSION_DENIED, CLIENT_ERROR",
        "UNAUTHENTICATED, CLIENT_ERROR",
        "FAILED_PRECONDITION, CLIENT_ERROR",
        "ABORTED, CLIENT_ERROR",
        "OUT_OF_RANGE, CLIENT_ERROR",
        "RESOURCE_EXHAUSTED, OVERLOADED",
        "UNAVAILABLE, GATEWAY_ERROR",
        "DEADLINE_EXCEEDED, TIMEOUT",
        "UNIMPLEMENTED, SERVER_ERROR",
        "UNKNOWN, SERVER_ERROR",
        "INTERNAL, SERVER_ERROR",
        "DATA_LOSS, SERVER_ERROR",
        "CANCELLED, CONNECTION_ERROR",
    })
    void mapsStatusToOutcome(Status.Code status, String outcome) {
        server.answering("fail", answer -> answer.onError(status.toStatus().asException()));

        assertThatThrownBy(() -> greet(channel, "fail")).hasMessageContaining(status.name());

        expect(outcome);
    }

    @Test
    void reportsOkAsSuccess() {
        greet(channel);

        expect("SUCCESS");
    }

    @Test
    void reportsPushbackAsOverloaded() {
        Metadata trailers = new Metadata();
        trailers.put(PUSHBACK, "100");
        server.answering("full", answer -> answer.onError(Status.UNAVAILABLE.asException(trailers)));

        assertThatThrownBy(() -> greet(channel, "full")).hasMessageContaining("UNAVAILABLE");

        expect("OVERLOADED");
    }

    @Test
    void cancelledCallDoesNotCountAgainstInstance() {
        ClientCall<String, String> call = channel.newCall(GreeterServer.GREET, CallOptions.DEFAULT);
        ClientCalls.asyncUnaryCall(call, "nothing", new Ignoring());
        call.cancel("enough", null);
        expect("CANCELLED");
        fleet.outcomes.clear();

        Context.CancellableContext context = Context.current().withCancellation();
        context.run(() -> ClientCalls.asyncUnaryCall(
                channel.newCall(GreeterServer.GREET, CallOptions.DEFAULT), "nothing", new Ignoring()));
        context.cancel(null);

        expect("CANCELLED");
    }

    @Test
    void closedChannelDoesNotCountAgainstInstance() throws Exception {
        ManagedChannel closed = fleet.channel();
        CountDownLatch served = new CountDownLatch(1);
        server.answering("wait", answer -> served.countDown());
        ClientCalls.asyncUnaryCall(closed.newCall(GreeterServer.GREET, CallOptions.DEFAULT), "wait", new Ignoring());
        served.await();

        closed.shutdownNow();

        expect("CANCELLED");
    }

    @Test
    void theCallersOwnDeadlineIsATimeout() {
        expectOfLateCalls("TIMEOUT", () -> {
            CallOptions brief = CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.MILLISECONDS);
            ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, brief, "nothing");
        });
    }

    @Test
    void theDeadlineOfTheRequestBeingServedEndsTheCall() {
        expectOfLateCalls("CANCELLED", () -> {
            try (Deadline.Scope scope = Deadline.after(Duration.ofMillis(100)).open()) {
                greet(channel, "nothing");
            }
        });
    }

    @Test
    void aStreamMayLastUntilItsDeadline() {
        await().untilAsserted(() -> {
            fleet.outcomes.clear();
            CallOptions brief = CallOptions.DEFAULT.withDeadlineAfter(300, TimeUnit.MILLISECONDS);
            ClientCalls.asyncBidiStreamingCall(channel.newCall(GreeterServer.CHAT, brief), new Ignoring())
                    .onNext("hello");
            await().until(() -> !fleet.outcomes.isEmpty());
            assertThat(fleet.outcomes).containsExactly("a SUCCESS");
        });
    }

    /** On a busy machine, some calls exceed their deadline before they are sent. */
    private void expectOfLateCalls(String outcome, ThrowingCallable call) {
        await().untilAsserted(() -> {
            assertThatThrownBy(call).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(fleet.outcomes).contains("a " + outcome);
        });
        greet(channel);
        await().until(() -> fleet.outcomes.contains("a SUCCESS"));
    }

    private void expect(String outcome) {
        await().untilAsserted(() -> assertThat(fleet.outcomes).isEqualTo(List.of("a " + outcome)));
    }

    private static final class Ignoring implements StreamObserver<String> {
        @Override
        public void onNext(String value) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
