package io.rollcall.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.ClientCalls;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which connections a channel opens, and what calls do meanwhile. A pause of the machine can make a connection
 * overdue, or expire a deadline. Tests that depend on such times therefore repeat their scenario until it succeeds.
 */
class ConnectingTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
    private static final Route SPLIT =
            Route.split().add(75, Subset.zone("stable")).add(25, Subset.zone("canary"));

    private final GreeterFleet fleet = new GreeterFleet();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private int instanceCount;

    @AfterEach
    void close() {
        fleet.close();
        proxies.forEach(TcpProxy::close);
    }

    @Test
    void opensOneConnectionPer100MillisWhileCallWaits() throws IOException {
        addStalledInstances(50, "a");
        long startNanos = System.nanoTime();

        startCall(fleet.channel(), LONG_TIMEOUT);

        await().until(() -> countConnections() >= 3);
        int connections = countConnections();
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        assertThat(connections).isLessThanOrEqualTo(1 + (int) elapsedMillis / 100);
    }

    @Test
    @Tag("extended")
    void opensTwoConnectionsForCallWithShortTimeout() throws IOException {
        addStalledInstances(10, "a");

        await().untilAsserted(() -> {
            int previousConnections = countConnections();
            outcomeOf(startCall(fleet.channel(), Duration.ofMillis(90)));
            assertThat(countConnections() - previousConnections).isEqualTo(2);
        });
    }

    /** Checks that the call is sent at once, because no response is certain to arrive within a short timeout. */
    @Test
    void callWithShortTimeoutUsesConnectionThatHasJustBecomeReady() throws Exception {
        addServer("busy", "busy", ServingStatus.SERVING);
        addStalledInstances(1, "idle");

        for (int channels = 0; channels < 5; channels++) { // In a cold JVM, the first connection is no longer new.
            ManagedChannel channel = fleet.channel();
            setPolicy(ServicePolicy.builder().require(Subset.zone("busy")));
            ChatStream.open(channel).sendAndReceive("hello");
            setPolicy(ServicePolicy.builder()
                    .slowStart(SlowStart.disabled())
                    .outlierDetection(OutlierDetection.disabled()));

            assertThat(isSentAtOnce(channel, Duration.ofMillis(80))).isTrue();
        }
    }

    @Test
    void triesMoreInstancesConcurrentlyAfterFailures() throws IOException {
        addStalledInstances(100, "a");
        startCall(fleet.channel(), LONG_TIMEOUT);

        await().atMost(LONG_TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
            int connections = countConnections();
            proxies.forEach(TcpProxy::cut);
            return connections >= 5;
        });
    }

    @ParameterizedTest(name = "zone-aware routing: {0}")
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void leavesUnresponsiveZoneWithoutTryingEachInstance(boolean isZoneAware) throws Exception {
        addStalledInstances(100, "local");
        addServer("remote", "remote", ServingStatus.SERVING);
        ServicePolicy.Builder policy = ServicePolicy.builder().slowStart(SlowStart.disabled());
        setPolicy(isZoneAware ? policy.locality(Locality.ofZone("local")) : policy.prefer(Subset.zone("local")));

        assertThat(outcomeOf(startCall(fleet.channel(), LONG_TIMEOUT))).isEqualTo("remote");

        assertThat(countConnections()).isLessThan(100);
    }

    @Test
    void spreadsCallsOverStandbysIfPreferredZoneIsNotServing() throws IOException {
        addServer("local", "local", ServingStatus.NOT_SERVING);
        String[] standbys = IntStream.range(0, 8).mapToObj(i -> "remote" + i).toArray(String[]::new);
        for (String standby : standbys) {
            addServer(standby, "remote", ServingStatus.SERVING);
        }
        setPolicy(ServicePolicy.builder().prefer(Subset.zone("local")));

        GreeterFleet.callAll(channelWithHealthChecks(), standbys);
    }

    @Test
    @Tag("extended")
    void sendsWaitingCallAfterRouteIsRolledBack() throws Exception {
        addServer("stable", "stable", ServingStatus.SERVING);
        addServer("canary", "canary", ServingStatus.NOT_SERVING);
        setPolicy(ServicePolicy.builder().route(Route.to(Subset.zone("canary")).strict()));
        Channel channel = channelWithHealthChecks();
        assertThatThrownBy(() -> GreeterServer.greet(channel)).hasMessageContaining("UNAVAILABLE");
        Future<String> call = startCall(channel, within(LONG_TIMEOUT).withWaitForReady());
        RealTime.sleep(Duration.ofSeconds(2)); // The timers of connecting would also make the call pick again.

        setPolicy(ServicePolicy.builder().route(Route.to(Subset.zone("stable")).strict()));

        assertThat(outcomeOf(call)).isEqualTo("stable");
    }

    @Test
    void waitingCallObeysChangedRequirement() throws IOException {
        addServer("stable", "stable", ServingStatus.SERVING);
        TcpProxy canary = addStalledInstances(1, "canary");
        setPolicy(ServicePolicy.builder().require(Subset.zone("canary")));
        Future<String> call = startCall(fleet.channel(), LONG_TIMEOUT);
        await().until(() -> canary.connections() == 1);

        setPolicy(ServicePolicy.builder().require(Subset.zone("stable")));
        canary.heal();

        assertThat(outcomeOf(call)).isEqualTo("stable");
    }

    @Test
    @Tag("extended")
    void callsWithShortTimeoutStayInLaneWhileItConnects() throws IOException {
        addServer("shared", "a", ServingStatus.SERVING);
        TcpProxy preview = addStalledInstances(1, "a");
        fleet.rollcall.registrations().stream()
                .filter(registration ->
                        registration.instance().port() == preview.address().getPort())
                .forEach(registration -> registration.update(instance -> instance.metadata("lane", "pr-1")));
        await().until(() -> fleet.rollcall.service("greeter").instances().stream()
                .anyMatch(instance -> instance.metadata("lane") != null));
        setPolicy(ServicePolicy.builder().prefer(Subset.metadata("lane").is("pr-1")));

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            Channel channel = fleet.channel();
            assertThat(IntStream.range(0, 3))
                    .map(i -> outcomeOf(startCall(channel, Duration.ofMillis(200))))
                    .containsOnly("DEADLINE_EXCEEDED");
        });
    }

    @ParameterizedTest(name = "refuses connections: {0}")
    @ValueSource(booleans = {true, false})
    void becomesReadyOnRequestIfPreferredInstanceIsDown(boolean refuses) throws IOException {
        TcpProxy proxy = addStalledInstances(1, "local");
        if (refuses) {
            proxy.refuse();
        }
        addServer("remote", "remote", ServingStatus.SERVING);
        setPolicy(ServicePolicy.builder().prefer(Subset.zone("local")));
        ManagedChannel channel = fleet.channel();

        channel.getState(true);

        await().atMost(LONG_TIMEOUT).until(() -> channel.getState(false) == ConnectivityState.READY);
    }

    @Test
    void usesBusyInstanceIfIdleInstanceDoesNotRespond() throws Exception {
        addServer("busy", "busy", ServingStatus.SERVING);
        addStalledInstances(1, "idle");

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            ManagedChannel channel = fleet.channel();
            setPolicy(ServicePolicy.builder().require(Subset.zone("busy")));
            ChatStream.open(channel).sendAndReceive("hello");
            setPolicy(ServicePolicy.builder().slowStart(SlowStart.disabled()));

            assertThat(outcomeOf(startCall(channel, Duration.ofMillis(800)))).isEqualTo("busy");
        });
    }

    @Test
    @Tag("extended")
    void keepsSplitOfBurstWhileCanaryConnects() throws IOException {
        addServer("stable", "stable", ServingStatus.SERVING);
        TcpProxy canary = addStalledInstances(1, "canary");
        setPolicy(ServicePolicy.builder().route(SPLIT));

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            canary.stall();
            Channel channel = fleet.channel();
            List<Future<String>> calls = Stream.generate(() -> startCall(channel, LONG_TIMEOUT))
                    .limit(100)
                    .toList();
            await().until(() -> calls.stream().filter(Future::isDone).count() >= 75);
            RealTime.sleep(Duration.ofMillis(250)); // The stable connection is now established, and the canary's slow.
            canary.heal();
            assertThat(calls)
                    .map(ConnectingTest::outcomeOf)
                    .filteredOn("canary"::equals)
                    .hasSize(25);
        });
    }

    @Test
    @Tag("extended")
    void leavesUnresponsiveCanaryIfTimeoutIsShort() throws IOException {
        addServer("stable", "stable", ServingStatus.SERVING);
        addStalledInstances(1, "canary");
        setPolicy(ServicePolicy.builder().route(SPLIT));

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            Channel channel = fleet.channel();
            assertThat(IntStream.range(0, 8))
                    .map(i -> outcomeOf(startCall(channel, Duration.ofMillis(800))))
                    .containsOnly("stable");
        });
    }

    @Test
    @Tag("extended")
    void waitsForInstanceOfHashKeyWhileOtherInstanceIsConnected() throws IOException {
        addServer("other", "a", ServingStatus.SERVING);
        TcpProxy proxy = addStalledInstances(1, "home");
        setPolicy(ServicePolicy.builder().strategy("ring-hash"));

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            proxy.stall();
            Channel channel = fleet.channel();
            outcomeOf(startCall(channel, withKeyOf("a", LONG_TIMEOUT)));
            Future<String> call = startCall(channel, withKeyOf("home", LONG_TIMEOUT));
            RealTime.sleep(Duration.ofMillis(250)); // The other connection is now established, and the key's slow.
            proxy.heal();
            assertThat(outcomeOf(call)).isEqualTo("home");
        });
    }

    @Test
    @Tag("extended")
    void leavesInstanceOfHashKeyIfConnectingTookLongerThanTimeout() throws IOException {
        addServer("other", "a", ServingStatus.SERVING);
        addStalledInstances(1, "home");
        setPolicy(ServicePolicy.builder().strategy("ring-hash"));

        await().atMost(LONG_TIMEOUT).untilAsserted(() -> {
            Channel channel = fleet.channel();
            outcomeOf(startCall(channel, withKeyOf("home", Duration.ofMillis(300))));
            assertThat(outcomeOf(startCall(channel, withKeyOf("home", Duration.ofMillis(300)))))
                    .isEqualTo("other");
        });
    }

    @Test
    @Tag("extended")
    void waitsForSlowConnectionToReservedInstanceIfNoOtherServesGrpc() throws IOException {
        addStalledInstances(1, "new");
        fleet.rollcall
                .registrations()
                .get(0)
                .update(instance -> instance.port("grpc", instance.build().port()));
        register(1, "old");
        awaitInstances();
        await().until(() -> fleet.rollcall.service("greeter").instances().stream()
                .anyMatch(instance -> instance.metadata("port.grpc") != null));
        setPolicy(ServicePolicy.builder()
                .route(Route.split().add(100, Subset.zone("old")).add(0, Subset.zone("new"))));

        assertThat(outcomeOf(startCall(fleet.channel(), Duration.ofSeconds(2)))).isEqualTo("DEADLINE_EXCEEDED");
    }

    private void addServer(String name, String zone, ServingStatus status) throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("", status);
        ServerBuilder<?> builder = ServerBuilder.forPort(0).addService(health.getHealthService());
        register(fleet.add(GreeterServer.start(name, builder)).port(), zone);
        awaitInstances();
    }

    /** Adds instances that accept connections, and respond with their zone once healed. Returns the last proxy. */
    private TcpProxy addStalledInstances(int count, String zone) throws IOException {
        GreeterServer server = fleet.add(GreeterServer.start(zone));
        for (int i = 0; i < count; i++) {
            TcpProxy proxy = TcpProxy.to(new InetSocketAddress("127.0.0.1", server.port()));
            proxies.add(proxy);
            proxy.stall();
            register(proxy.address().getPort(), zone);
        }
        awaitInstances();
        return proxies.get(proxies.size() - 1);
    }

    private void register(int port, String zone) {
        fleet.rollcall.register(ServiceInstance.named("greeter")
                .id("instance" + instanceCount++)
                .host("127.0.0.1")
                .port(port)
                .zone(zone)
                .build());
    }

    private void awaitInstances() {
        fleet.rollcall.service("greeter").awaitInstances(instanceCount, Duration.ofMinutes(1));
    }

    private void setPolicy(ServicePolicy.Builder policy) {
        fleet.rollcall.service("greeter").setPolicy(policy.build());
    }

    private int countConnections() {
        return proxies.stream().mapToInt(TcpProxy::connections).sum();
    }

    private Channel channelWithHealthChecks() {
        return fleet.channel(
                builder -> builder.defaultServiceConfig(Map.of("healthCheckConfig", Map.of("serviceName", ""))));
    }

    /** Returns options with a hash key that leads to the instance in {@code zone}. */
    private CallOptions withKeyOf(String zone, Duration timeout) {
        RequestContext context = IntStream.range(0, 1_000)
                .mapToObj(i -> RequestContext.keyed("user-" + i))
                .filter(key -> zone.equals(
                        fleet.rollcall.service("greeter").choose(key).zone()))
                .findFirst()
                .orElseThrow();
        return within(timeout).withOption(RollcallGrpc.CONTEXT, context);
    }

    private static CallOptions within(Duration timeout) {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Future<String> startCall(Channel channel, Duration timeout) {
        return startCall(channel, within(timeout));
    }

    private static Future<String> startCall(Channel channel, CallOptions options) {
        return ClientCalls.futureUnaryCall(channel.newCall(GreeterServer.GREET, options), "hello");
    }

    /** Returns whether a call gets a ready connection as it starts. No part of its timeout passes before that. */
    private static boolean isSentAtOnce(Channel channel, Duration timeout) {
        Deadline.Ticker stoppedClock = new Deadline.Ticker() {
            @Override
            public long nanoTime() {
                return 0;
            }
        };
        AtomicBoolean isSent = new AtomicBoolean();
        ClientStreamTracer.Factory tracers = new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void streamCreated(Attributes transport, Metadata sentHeaders) {
                        isSent.set(true);
                    }
                };
            }
        };
        CallOptions options = CallOptions.DEFAULT
                .withDeadline(Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS, stoppedClock))
                .withStreamTracerFactory(tracers);
        startCall(channel, options).cancel(true);
        return isSent.get();
    }

    /** Returns the name of the server, or the status code of the failure. */
    private static String outcomeOf(Future<String> call) {
        try {
            return call.get();
        } catch (ExecutionException | InterruptedException e) {
            return Status.fromThrowable(e).getCode().name();
        }
    }
}
