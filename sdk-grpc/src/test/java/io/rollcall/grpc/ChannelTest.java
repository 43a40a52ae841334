package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterFleet.call;
import static io.rollcall.grpc.GreeterFleet.callAll;
import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.ClientCalls;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ChannelTest {
    @AutoClose
    private final GreeterFleet fleet = new GreeterFleet();

    @Test
    void callsGoToAllInstances() throws Exception {
        fleet.startServer("a");
        fleet.startServer("b");
        fleet.startServer("c");

        callAll(fleet.channel(), "a", "b", "c");
    }

    @Test
    void waitsForFirstLookupOnFirstCall() throws Exception {
        GreeterServer server = fleet.add(GreeterServer.start("a"));
        server.register(fleet.rollcall).awaitUp(Duration.ofMinutes(1));

        assertThat(greet(fleet.channel())).isEqualTo("a");
    }

    @Test
    void callsNewInstanceImmediately() throws Exception {
        fleet.startServer("a");
        ManagedChannel channel = fleet.channel();
        call(channel, 10);

        fleet.startServer("b");

        await().until(() -> greet(channel).equals("b"));
    }

    @Test
    void hidesKilledInstanceIfRetriesAreEnabled() throws Exception {
        GreeterServer killedServer = fleet.startServer("a");
        fleet.startServer("b");
        ManagedChannel channel = fleet.channel(
                builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE", "CANCELLED")));
        callAll(channel, "a", "b");

        killedServer.close();

        assertThat(call(channel, 100)).containsOnlyKeys("b");
    }

    @Test
    void reportsUnreachableInstance() throws Exception {
        GreeterServer killedServer = fleet.startServer("a");
        fleet.startServer("b");
        fleet.startServer("c");
        killedServer.close();
        ManagedChannel channel = fleet.channel();

        await().untilAsserted(() -> {
            call(channel, 40);
            assertThat(fleet.rollcall.service("greeter").explain().toString())
                    .contains("a not reachable (connection refused)");
        });
    }

    /** Otherwise the first calls would try each unknown host in turn. */
    @Test
    @Tag("extended")
    void reportsUnresolvableHostsBeforeCallsTryThem() throws Exception {
        fleet.startServer("a");
        for (int i = 0; i < 30; i++) {
            fleet.rollcall.register(ServiceInstance.named("greeter")
                    .host("no-such-host-" + i + ".invalid")
                    .port(9)
                    .build());
        }
        fleet.rollcall.service("greeter").awaitInstances(31, Duration.ofMinutes(1));

        assertThat(greet(fleet.channel())).isEqualTo("a");

        await().untilAsserted(() -> assertThat(
                        fleet.rollcall.service("greeter").explain().toString())
                .contains("30 × not reachable"));
    }

    @Test
    void reconnectsToRestartedInstanceWithoutGrpcBackoff() throws Exception {
        GreeterServer killedServer = fleet.startServer("a");
        fleet.startServer("b");
        ManagedChannel channel = fleet.channel(
                builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE", "CANCELLED")));
        call(channel, 20);
        killedServer.close();
        call(channel, 20);

        fleet.add(killedServer.restartAs("a again"));

        await().until(() -> greet(channel).equals("a again"));
    }

    @Test
    void keepsStreamsButSendsNoNewCallsToDrainedInstance() throws Exception {
        GreeterServer server = fleet.add(GreeterServer.start("a"));
        Registration registration = server.register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
        ManagedChannel channel = fleet.channel();
        ChatStream conversation = ChatStream.open(channel);
        assertThat(conversation.sendAndReceive("hello")).isEqualTo("a");
        assertThat(fleet.rollcall.service("greeter").explain().toString()).contains("1 in flight");
        fleet.startServer("b");

        registration.close();
        await().until(() -> fleet.rollcall.service("greeter").instances().size() == 1);

        assertThat(call(channel, 30)).containsOnlyKeys("b");
        assertThat(conversation.sendAndReceive("still there?")).isEqualTo("a");
    }

    @Test
    void failsCallsUntilServiceHasInstance() throws Exception {
        ManagedChannel channel = fleet.channel();
        assertThatThrownBy(() -> greet(channel))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE))
                .hasMessageContaining("greeter")
                .hasNoCause(); // The stack trace of a cause would appear in the message of a call that waited until its
        // deadline.
        CompletableFuture<String> pendingCall = CompletableFuture.supplyAsync(() -> ClientCalls.blockingUnaryCall(
                channel, GreeterServer.GREET, CallOptions.DEFAULT.withWaitForReady(), "hello"));

        fleet.startServer("a");

        assertThat(pendingCall.get(1, TimeUnit.MINUTES)).isEqualTo("a");
        await().untilAsserted(() -> assertThat(greet(channel)).isEqualTo("a"));
    }

    @Test
    void failsFastUntilUnreachableInstanceRecovers() throws Exception {
        GreeterServer killedServer = fleet.startServer("a");
        killedServer.close();
        ManagedChannel channel = fleet.channel();
        assertThatThrownBy(() -> greet(channel)).hasMessageContaining("UNAVAILABLE");

        fleet.add(killedServer.restartAs("a again"));

        await().ignoreExceptions().until(() -> greet(channel).equals("a again"));
    }

    /** Each of these keys always leads to the same instance. */
    @Test
    void skipsDeadOrFrozenInstanceWithHashStrategy() throws Exception {
        try (GreeterFleet hashFleet = new GreeterFleet(
                        builder -> builder.defaultPolicy(policy -> policy.strategy(Strategies.ringHash())));
                ServerSocket frozenServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            hashFleet.startServer("a");
            hashFleet.startServer("dead").close();
            hashFleet.rollcall.register(ServiceInstance.named("greeter")
                    .id("frozen") // The id determines which keys lead to an instance.
                    .host("127.0.0.1")
                    .port(frozenServer.getLocalPort())
                    .build());
            hashFleet.rollcall.service("greeter").awaitInstances(3, Duration.ofMinutes(1));
            ManagedChannel channel = hashFleet.channel();

            assertThat(IntStream.range(0, 30)
                            .mapToObj(key -> CallOptions.DEFAULT
                                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                                    .withOption(RollcallGrpc.CONTEXT, RequestContext.keyed("user-" + key)))
                            .map(options ->
                                    ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "hello")))
                    .containsOnly("a");
            await().untilAsserted(
                            () -> assertThat(hashFleet.outcomes).containsOnly("a SUCCESS", "dead CONNECTION_REFUSED"));
        }
    }

    /** Each connection wakes all calls that wait. */
    @Test
    @Tag("extended")
    void newChannelHandlesThousandsOfConcurrentCalls() throws Exception {
        try (GreeterFleet hashFleet =
                new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.strategy(Strategies.ringHash())))) {
            GreeterServer server = hashFleet.add(GreeterServer.start("a"));
            IntStream.range(0, 200)
                    .forEach(i -> server.register(
                            hashFleet.rollcall, instance -> instance.id("i" + i).host("127.0.1." + (i + 1))));
            hashFleet.rollcall.service("greeter").awaitInstances(200, Duration.ofMinutes(1));
            ManagedChannel channel = hashFleet.channel();

            List<Future<String>> calls = IntStream.range(0, 3_000)
                    .mapToObj(key -> CallOptions.DEFAULT
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .withOption(RollcallGrpc.CONTEXT, RequestContext.keyed("user-" + key)))
                    .<Future<String>>map(options ->
                            ClientCalls.futureUnaryCall(channel.newCall(GreeterServer.GREET, options), "hello"))
                    .toList();

            for (Future<String> call : calls) {
                assertThat(call.get()).isEqualTo("a");
            }
        }
    }

    @Test
    void skipsNotServingServerIfHealthChecksAreEnabled() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("greeter.Greeter", ServingStatus.NOT_SERVING);
        fleet.startServer("a");
        fleet.add(GreeterServer.start("b", ServerBuilder.forPort(0).addService(health.getHealthService())))
                .register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));
        ManagedChannel channel = fleet.channel(builder ->
                builder.defaultServiceConfig(Map.of("healthCheckConfig", Map.of("serviceName", "greeter.Greeter"))));
        assertThat(call(channel, 40)).containsOnlyKeys("a");

        health.setStatus("greeter.Greeter", ServingStatus.SERVING);

        await().until(() -> greet(channel).equals("b"));
    }

    @Test
    void resumesCallsWhenServerIsServingAgain() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("", ServingStatus.NOT_SERVING);
        fleet.add(GreeterServer.start("a", ServerBuilder.forPort(0).addService(health.getHealthService())))
                .register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
        ManagedChannel channel = fleet.channel(
                builder -> builder.defaultServiceConfig(Map.of("healthCheckConfig", Map.of("serviceName", ""))));
        assertThatThrownBy(() -> greet(channel))
                .hasMessageContaining("UNAVAILABLE")
                .hasMessageContaining("NOT_SERVING");

        health.setStatus("", ServingStatus.SERVING);

        await().until(() -> channel.getState(false) == ConnectivityState.READY);
    }
}
