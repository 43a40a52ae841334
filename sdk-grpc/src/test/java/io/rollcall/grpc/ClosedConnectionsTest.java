package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ServerBuilder;
import io.grpc.stub.ClientCalls;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests connections that are closed while their instances stay registered. */
class ClosedConnectionsTest {
    @AutoClose
    private final GreeterFleet fleet = new GreeterFleet();

    @Test
    void failsNoCallWhenServersCloseOldConnections() throws Exception {
        for (String name : Set.of("a", "b")) {
            ServerBuilder<?> builder = ServerBuilder.forPort(0)
                    .maxConnectionAge(100, TimeUnit.MILLISECONDS)
                    .maxConnectionAgeGrace(1, TimeUnit.MINUTES);
            fleet.add(GreeterServer.start(name, builder)).register(fleet.rollcall);
        }
        fleet.rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));
        ManagedChannel channel = fleet.channel();
        GreeterFleet.callAll(channel, "a", "b");

        await().pollInterval(Duration.ofMillis(1))
                .during(Duration.ofSeconds(1))
                .until(() -> !greet(channel).isEmpty());

        // If a connection closes between a pick and its stream, gRPC picks again, and the first pick is cancelled.
        assertThat(fleet.outcomes)
                .filteredOn(outcome -> !outcome.endsWith("CANCELLED"))
                .containsOnly("a SUCCESS", "b SUCCESS");
    }

    @Test
    void connectsBeforeFirstCallIfRequested() throws Exception {
        fleet.startServer("a");
        ManagedChannel channel = fleet.channel();

        channel.getState(true);

        await().until(() -> channel.getState(false) == ConnectivityState.READY);
    }

    @Test
    void connectsWithoutCallIfRequireDependsOnHeader() throws Exception {
        try (GreeterFleet shardedFleet = new GreeterFleet(builder -> builder.defaultPolicy(
                policy -> policy.require(Subset.metadata("shard").sameAs("x-shard"))))) {
            shardedFleet.startServer("a", instance -> instance.metadata("shard", "a"));
            ManagedChannel channel = shardedFleet.channel();

            await().until(() -> channel.getState(true) == ConnectivityState.READY);
        }
    }

    /** An exception would permanently break the channel. */
    @Test
    void survivesStrategyFailureWhenConnectingWithoutCall() throws Exception {
        try (GreeterFleet keyedFleet =
                new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.strategy(new KeyedStrategy())))) {
            keyedFleet.startServer("a");
            keyedFleet.startServer("b");
            ManagedChannel channel = keyedFleet.channel();
            CallOptions options = CallOptions.DEFAULT.withOption(RollcallGrpc.CONTEXT, RequestContext.keyed("user-7"));

            channel.getState(true);

            assertThat(ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "hello"))
                    .isIn("a", "b");
        }
    }

    private record KeyedStrategy() implements Strategy {
        @Override
        public String name() {
            return "keyed";
        }

        @Override
        public Picker compile(Candidates candidates) {
            return request ->
                    candidates.list().get(Objects.requireNonNull(request.key()).length() % candidates.size());
        }
    }

    @Test
    @Tag("extended")
    void balancesEachOfManyChannels() throws Exception {
        fleet.startServer("a");
        fleet.startServer("b");

        for (int i = 0; i < 50; i++) {
            GreeterFleet.callAll(fleet.channel(), "a", "b");
        }
    }
}
