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
        server = fleet.startServer("a").onRequest("nothing", response -> {});
        channel = fleet.channel();
        greet(channel);
    }

    @BeforeEach
    void clearOutcomes() {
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
        server.onRequest("fail", response -> response.onError(status.toStatus().asException()));

        assertThatThrownBy(() -> greet(channel, "fail")).hasMessageContaining(status.name());

        awaitOutcome(outcome);
    }

    @Test
    void reportsOkAsSuccess() {
        greet(channel);

        awaitOutcome("SUCCESS");
    }

    @Test
    void reportsPushbackAsOverloaded() {
        Metadata trailers = new Metadata();
        trailers.put(PUSHBACK, "100");
        server.onRequest("full", response -> response.onError(Status.UNAVAILABLE.asException(trailers)));

        assertThatThrownBy(() -> greet(channel, "full")).hasMessageContaining("UNAVAILABLE");

        awaitOutcome("OVERLOADED");
    }

    @Test
    void cancelledCallDoesNotCountAgainstInstance() {
        ClientCall<String, String> call = channel.newCall(GreeterServer.GREET, CallOptions.DEFAULT);
        ClientCalls.asyncUnaryCall(call, "nothing", new NoopObserver());
        call.cancel("enough", null);
        awaitOutcome("CANCELLED");
        fleet.outcomes.clear();

        Context.CancellableContext context = Context.current().withCancellation();
        context.run(() -> ClientCalls.asyncUnaryCall(
                channel.newCall(GreeterServer.GREET, CallOptions.DEFAULT), "nothing", new NoopObserver()));
        context.cancel(null);

        awaitOutcome("CANCELLED");
    }

    @Test
    void exceptionInCallersObserverDoesNotCountAgainstInstance() {
        server.onRequest("stream", response -> response.onNext("first"));

        ClientCalls.asyncServerStreamingCall(
                channel.newCall(GreeterServer.LIST, CallOptions.DEFAULT), "stream", new NoopObserver() {
                    @Override
                    public void onNext(String value) {
                        throw new IllegalStateException("a bug in the caller");
                    }
                });

        awaitOutcome("SUCCESS");
    }

    @Test
    void closedChannelDoesNotCountAgainstInstance() throws Exception {
        ManagedChannel channelToClose = fleet.channel();
        CountDownLatch requestReceived = new CountDownLatch(1);
        server.onRequest("wait", response -> requestReceived.countDown());
        ClientCalls.asyncUnaryCall(
                channelToClose.newCall(GreeterServer.GREET, CallOptions.DEFAULT), "wait", new NoopObserver());
        requestReceived.await();

        channelToClose.shutdownNow();

        awaitOutcome("CANCELLED");
    }

    @Test
    void reportsTimeoutWhenCallDeadlineExpires() {
        assertOutcomeAfterDeadline("TIMEOUT", () -> {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.MILLISECONDS);
            ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "nothing");
        });
    }

    @Test
    void reportsCancellationWhenShortInheritedDeadlineExpires() {
        assertOutcomeAfterDeadline("CANCELLED", () -> {
            try (Deadline.Scope scope = Deadline.after(Duration.ofMillis(100)).open()) {
                greet(channel, "nothing");
            }
        });
    }

    @Test
    void reportsSuccessWhenStreamRunsUntilDeadline() {
        await().untilAsserted(() -> {
            fleet.outcomes.clear();
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(300, TimeUnit.MILLISECONDS);
            ChatStream conversation = ChatStream.open(channel, options);
            conversation.requests().onNext("hello");
            // Wait for the failure, because a call that expires before it is sent may have no outcome.
            await().until(() -> conversation.responses().toString().contains("StatusRuntimeException"));
            assertThat(fleet.outcomes).containsExactly("a SUCCESS");
        });
    }

    /** On a busy machine, some calls exceed their deadline before they are sent. */
    private void assertOutcomeAfterDeadline(String outcome, ThrowingCallable call) {
        await().untilAsserted(() -> {
            assertThatThrownBy(call).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(fleet.outcomes).contains("a " + outcome);
        });
        greet(channel);
        await().until(() -> fleet.outcomes.contains("a SUCCESS"));
    }

    private void awaitOutcome(String outcome) {
        await().untilAsserted(() -> assertThat(fleet.outcomes).isEqualTo(List.of("a " + outcome)));
    }

    private static class NoopObserver implements StreamObserver<String> {
        @Override
        public void onNext(String value) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
