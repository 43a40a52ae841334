package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a lane is propagated through a server that calls its own service again. */
class PropagationTest {
    private final GreeterFleet fleet =
            new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.laneHeader("x-lane")));
    private final ExecutorService threads = Executors.newSingleThreadExecutor();
    private final ManagedChannel channel = fleet.channel();
    private final Channel preview =
            ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(lane("pr-417")));

    @BeforeEach
    void start() throws Exception {
        startServer("common", Map.of());
        startServer("preview", Map.of("lane", "pr-417"));
        fleet.rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));
        GreeterFleet.callAll(preview, "preview");
    }

    private void startServer(String name, Map<String, String> metadata) throws Exception {
        ServerBuilder<?> builder = ServerBuilder.forPort(0).intercept(RollcallGrpc.propagation("X-Lane"));
        fleet.add(GreeterServer.start(name, builder)
                        .onRequest("relay", response -> relayCall(response, channel))
                        .onRequest("relay into another lane", response -> relayCall(response, preview))
                        .onRequest(
                                "relay later",
                                response -> Context.currentContextExecutor(threads)
                                        .execute(() -> relayCall(response, channel))))
                .register(fleet.rollcall, instance -> instance.metadata(metadata));
    }

    private static void relayCall(StreamObserver<String> response, Channel next) {
        response.onNext(greet(next));
        response.onCompleted();
    }

    private static Metadata lane(String name) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("x-lane", Metadata.ASCII_STRING_MARSHALLER), name);
        return metadata;
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        fleet.close();
    }

    @Test
    void propagatesLaneToCallsOfHandler() {
        assertThat(greet(preview, "relay")).isEqualTo("preview");
        assertThat(greet(channel, "relay")).isEqualTo("common");
    }

    @Test
    void propagatesLaneToOtherThreadsInSameContext() {
        assertThat(greet(preview, "relay later")).isEqualTo("preview");
    }

    @Test
    void prefersExplicitLaneOverPropagatedLane() {
        Channel otherLane =
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(lane("pr-1")));

        assertThat(greet(otherLane, "relay into another lane")).isEqualTo("preview");
    }

    @Test
    void rejectsInvalidMetadataName() {
        assertThatIllegalArgumentException().isThrownBy(() -> RollcallGrpc.propagation("x!lane"));
    }
}
