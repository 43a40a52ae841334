package io.rollcall.grpc;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cancels a call at each stage. A channel has no bulkhead, and a deadline takes the place of the attempt timeout. */
class ChannelCancellationTest {

    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private final TcpProxy registryProxy = TcpProxy.to(registry.uri());
    private final GreeterFleet fleet = new GreeterFleet(registryProxy.uri(), builder -> {});
    private final GreeterServer server = fleet.add(GreeterServer.start("a"));
    private final TcpProxy serverProxy = TcpProxy.to(new InetSocketAddress("127.0.0.1", server.port()));
    private final List<ServerCallStreamObserver<String>> serverCalls = new CopyOnWriteArrayList<>();
    private final Progress progress = new Progress();

    ChannelCancellationTest() throws IOException {
        registry.add("greeter", serverProxy.uri().toString());
        server.onRequest("wait", response -> serverCalls.add((ServerCallStreamObserver<String>) response));
    }

    @AfterEach
    void stop() {
        fleet.close();
        serverProxy.close();
        registryProxy.close();
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callThatIsCancelledDuringLookupOrConnectIsNeverSent(boolean duringLookup) {
        TcpProxy stalledProxy = duringLookup ? registryProxy : serverProxy;
        stalledProxy.stall();
        ManagedChannel channel = fleet.channel();
        ClientCall<String, String> call = send(channel, CallOptions.DEFAULT, "wait");
        await().until(() -> stalledProxy.connections() > 0);

        cancel(call);
        stalledProxy.heal();

        assertReleased(channel);
        assertThat(serverCalls).isEmpty();
    }

    @Test
    void releasesCallThatIsCancelledWhileSending() {
        ManagedChannel channel = fleet.channel();
        GreeterServer.greet(channel);
        serverProxy.stallRequests();
        ClientCall<String, String> call = send(channel, CallOptions.DEFAULT, "x".repeat(3 << 20));
        awaitInFlight(1);

        call.cancel("enough", null);
        serverProxy.heal();

        assertThat(progress.closed).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(Status.Code.CANCELLED);
        assertReleased(channel);
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "headers", "message"})
    void serverSeesCancellationAfter(String stage) {
        ManagedChannel channel = fleet.channel();
        ClientCall<String, String> call = send(channel, CallOptions.DEFAULT, "wait");
        await().until(() -> !serverCalls.isEmpty());
        if (!stage.equals("request")) {
            serverCalls.get(0).onNext("first");
            assertThat(progress.headers).succeedsWithin(AWAIT_TIMEOUT);
        }
        if (stage.equals("message")) {
            call.request(1);
            assertThat(progress.message).succeedsWithin(AWAIT_TIMEOUT);
        }

        cancel(call);

        await().until(serverCalls.get(0)::isCancelled);
        assertReleased(channel);
        assertThat(fleet.outcomes).allMatch(outcome -> outcome.matches(".* (SUCCESS|CANCELLED)"));
    }

    @Test
    @Tag("extended")
    void callThatIsCancelledDuringRetryDelayIsNotRetried() {
        ManagedChannel channel =
                fleet.channel(builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE")));
        ClientCall<String, String> call = send(channel, CallOptions.DEFAULT, "wait");
        await().until(() -> !serverCalls.isEmpty());
        Metadata pushback = new Metadata();
        pushback.put(Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER), "200000");
        serverCalls.get(0).onError(Status.UNAVAILABLE.asException(pushback));
        await().until(() -> !fleet.outcomes.isEmpty());
        awaitInFlight(1); // gRPC picks the instance of the retry before the delay.

        cancel(call);

        assertReleased(channel);
        assertThat(serverCalls).hasSize(1);
    }

    @Test
    void releasesCallWhoseDeadlineExpires() {
        ManagedChannel channel = fleet.channel();
        GreeterServer.greet(channel);

        send(channel, CallOptions.DEFAULT.withDeadlineAfter(200, TimeUnit.MILLISECONDS), "wait");

        assertThat(progress.closed).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        await().until(() -> serverCalls.stream().allMatch(ServerCallStreamObserver::isCancelled));
        assertReleased(channel);
    }

    private ClientCall<String, String> send(ManagedChannel channel, CallOptions options, String request) {
        ClientCall<String, String> call = channel.newCall(GreeterServer.LIST, options);
        call.start(progress, new Metadata());
        call.sendMessage(request);
        call.halfClose();
        return call;
    }

    private void cancel(ClientCall<String, String> call) {
        call.cancel("enough", null);
        assertThat(progress.closed).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(Status.Code.CANCELLED);
    }

    private void assertReleased(ManagedChannel channel) {
        assertThat(GreeterServer.greet(channel)).isEqualTo("a");
        awaitInFlight(0);
    }

    private void awaitInFlight(int calls) {
        await().untilAsserted(() -> assertThat(
                        fleet.rollcall.service("greeter").explain().toString())
                .contains(calls + " in flight"));
    }

    private static final class Progress extends ClientCall.Listener<String> {
        final CompletableFuture<Metadata> headers = new CompletableFuture<>();
        final CompletableFuture<String> message = new CompletableFuture<>();
        final CompletableFuture<Status.Code> closed = new CompletableFuture<>();

        @Override
        public void onHeaders(Metadata metadata) {
            headers.complete(metadata);
        }

        @Override
        public void onMessage(String response) {
            message.complete(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed.complete(status.getCode());
        }
    }
}
