package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetriesTest {

    @Test
    void reportsEachAttemptOnce() throws Exception {
        try (GreeterFleet fleet = new GreeterFleet(
                builder -> builder.defaultPolicy(policy -> policy.strategy(Strategies.roundRobin())))) {
            fleet.startServer("a").onRequest("fail", response -> response.onError(Status.UNAVAILABLE.asException()));
            fleet.startServer("b");
            ManagedChannel channel =
                    fleet.channel(builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE")));
            GreeterFleet.callAll(channel, "a", "b");
            await().until(() -> fleet.outcomes.size() >= 10);
            fleet.outcomes.clear();

            assertThat(greet(channel, "fail")).isEqualTo("b");
            assertThat(greet(channel, "fail")).isEqualTo("b");

            await().untilAsserted(() -> assertThat(fleet.outcomes)
                    .containsAll(List.of("a GATEWAY_ERROR", "b SUCCESS"))
                    .doesNotContain("a CANCELLED", "b CANCELLED"));
        }
    }

    @Test
    void connectsToAnotherInstanceOnRetry() throws Exception {
        try (GreeterFleet fleet = new GreeterFleet()) {
            fleet.startServer("a").onRequest("fail", response -> response.onError(Status.UNAVAILABLE.asException()));
            fleet.startServer("b");

            assertRetryConnectsToB(fleet, CallOptions.DEFAULT);
        }
    }

    /** A hash strategy would choose the first instance again. */
    @Test
    void connectsToAnotherInstanceOnRetryOfKeyedCall() throws Exception {
        try (GreeterFleet fleet =
                new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.strategy(Strategies.ringHash())))) {
            fleet.startServer("a").onRequest("fail", response -> response.onError(Status.UNAVAILABLE.asException()));
            fleet.startServer("b");
            RequestContext keyOfA = IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> RequestContext.keyed("user-" + i))
                    .filter(key ->
                            fleet.rollcall.service("greeter").choose(key).id().equals("a"))
                    .findFirst()
                    .orElseThrow();

            assertRetryConnectsToB(fleet, CallOptions.DEFAULT.withOption(RollcallGrpc.CONTEXT, keyOfA));
        }
    }

    /**
     * Calls on new channels until one call fails at "a" and is then retried at "b". On a busy machine, connecting may
     * be so slow that no retry waits for it, and the call fails.
     */
    private static void assertRetryConnectsToB(GreeterFleet fleet, CallOptions options) {
        await().ignoreException(StatusRuntimeException.class).untilAsserted(() -> {
            fleet.outcomes.clear();
            ManagedChannel channel =
                    fleet.channel(builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE")));
            ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "fail");
            await().until(() -> fleet.outcomes.contains("b SUCCESS"));
            assertThat(fleet.outcomes).containsExactly("a GATEWAY_ERROR", "b SUCCESS");
        });
    }

    @Test
    void retriesOnOnlyInstanceAfterItRestarts() throws Exception {
        try (GreeterFleet fleet = new GreeterFleet()) {
            CountDownLatch requestReceived = new CountDownLatch(1);
            GreeterServer killedServer =
                    fleet.startServer("a").onRequest("hello", response -> requestReceived.countDown());
            ManagedChannel channel = fleet.channel(
                    builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE", "CANCELLED")));
            CallOptions options = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES);
            Future<String> call = ClientCalls.futureUnaryCall(channel.newCall(GreeterServer.GREET, options), "hello");
            requestReceived.await();

            killedServer.close();
            fleet.add(killedServer.restartAs("a again"));

            assertThat(call.get()).isEqualTo("a again");
        }
    }

    @Test
    void reportsConnectionErrorOfRetry() throws Exception {
        // One of the two calls must start at "a". With outlier detection, the first failure would change the rotation.
        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.defaultPolicy(
                policy -> policy.strategy(Strategies.roundRobin()).outlierDetection(OutlierDetection.disabled())))) {
            fleet.startServer("a").onRequest("fail", response -> response.onError(Status.UNAVAILABLE.asException()));
            fleet.startServer("b").onRequest("fail", response -> response.onError(Status.CANCELLED.asException()));
            ManagedChannel channel =
                    fleet.channel(builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE")));
            GreeterFleet.callAll(channel, "a", "b");

            assertThatThrownBy(() -> greet(channel, "fail")).hasMessageContaining("CANCELLED");
            assertThatThrownBy(() -> greet(channel, "fail")).hasMessageContaining("CANCELLED");

            await().untilAsserted(() -> assertThat(fleet.outcomes)
                    .contains("a GATEWAY_ERROR")
                    .filteredOn("b CONNECTION_ERROR"::equals)
                    .hasSize(2));
        }
    }

    @Test
    void retriesInLaneUntilPreviewIsDead() throws Exception {
        try (GreeterFleet fleet =
                new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.laneHeader("x-lane")))) {
            fleet.startServer("shared");
            GreeterServer preview = fleet.startServer("preview", instance -> instance.metadata("lane", "pr-1"))
                    .onRequest("fail", response -> response.onError(Status.UNAVAILABLE.asException()));
            ManagedChannel channel = fleet.channel(
                    builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE", "CANCELLED")));
            CallOptions laneOptions =
                    CallOptions.DEFAULT.withOption(RollcallGrpc.CONTEXT, RequestContext.of("x-lane", "pr-1"));
            UnaryOperator<String> call =
                    request -> ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, laneOptions, request);
            GreeterFleet.callAll(channel, "shared");
            await().until(() -> call.apply("hello").equals("preview"));

            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> call.apply("fail")).hasMessageContaining("UNAVAILABLE");
            }
            preview.close();

            assertThat(call.apply("fail")).isEqualTo("shared");
        }
    }
}
