package io.rollcall.benchmarks.peers;

import io.rollcall.event.InstrumentationListener;
import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.experiment.PeerExperiment;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.machine.Spent;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.benchmarks.pick.Fleet;
import io.rollcall.event.RollcallListener;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares gRPC's built-in load-balancing policies with Rollcall's policy, on channels that Rollcall resolves. The
 * experiment measures the share of a slow server, failures while servers change, and the cost of a pick and of a
 * channel's first call. It uses an in-process registry unless the environment variable {@code ROLLCALL_REGISTRY} is set.
 */
public final class GrpcExperiment implements PeerExperiment, InstrumentationListener {
    private static final List<String> POLICIES =
            List.of("round_robin", "least_request_experimental", RollcallGrpc.POLICY);

    private static final Duration FAST_LATENCY = Duration.ofMillis(5);
    private static final Duration SLOW_LATENCY = FAST_LATENCY.multipliedBy(20);
    private static final int CALLERS = 24;
    private static final int CALLS = 900;
    private static final int ROUNDS = 2;
    private static final Duration CALL_INTERVAL = Duration.ofMillis(115);
    private static final Duration FAULT_INTERVAL = Duration.ofSeconds(4);
    private static final int PICKS = 2_000_000;
    private static final int PICKING_ROUNDS = 8;
    private static final double MAX_PICK_RATIO = 2;

    private final TimeSource time = TimeSource.system();
    /** The time at which each server received its first call. */
    private final Map<String, Long> firstCallNanos = new ConcurrentHashMap<>();
    private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

    /** Creates the experiment. */
    public GrpcExperiment() {}

    @Override
    public String name() {
        return "grpc";
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        String url = System.getenv("ROLLCALL_REGISTRY");
        List<MeasuredValue> values = new ArrayList<>();
        try (MockRegistry localRegistry = MockRegistry.start()) {
            String registry = url == null ? localRegistry.uri().toString() : url;
            progress.accept("grpc: registry " + registry);
            try (Rollcall rollcall =
                    Rollcall.builder().registry(registry).listener(this).build()) {
                startGreeter(registry, "a", FAST_LATENCY);
                startGreeter(registry, "b", FAST_LATENCY);
                startGreeter(registry, "slow", SLOW_LATENCY);
                rollcall.service(GreeterProcess.SERVICE).awaitInstances(3, Duration.ofSeconds(20));
                values.addAll(measureSlowServer(rollcall, progress));
                values.addAll(measureFaults(rollcall, registry));
            } finally { // Stop the servers while the registry is still running, so that they can deregister.
                servers.forEach(server -> server.process().destroy());
                servers.forEach(server -> server.process().onExit().join());
            }
        }
        progress.accept("grpc: calls measured, measuring picks");
        values.addAll(measurePicks());
        progress.accept("grpc: measuring first calls");
        values.addAll(GrpcFirstCall.measure());
        return values;
    }

    @Override
    public void onSelected(ServiceInstance instance) {
        firstCallNanos.computeIfAbsent(instance.id(), key -> time.nanoTime());
    }

    private void startGreeter(String registry, String name, Duration serviceTime) throws IOException {
        servers.add(ServerProcess.start(GreeterProcess.class, registry, name, serviceTime));
    }

    private static ManagedChannel openChannel(Rollcall rollcall, String policy) {
        ManagedChannelBuilder<?> builder =
                RollcallGrpc.channel(rollcall, GreeterProcess.SERVICE).usePlaintext();
        Map<String, Object> retries = Map.of(
                "maxAttempts",
                5.0,
                "initialBackoff",
                "0.01s",
                "maxBackoff",
                "0.1s",
                "backoffMultiplier",
                2.0,
                "retryableStatusCodes",
                List.of("UNAVAILABLE", "CANCELLED"));
        return builder.defaultLoadBalancingPolicy(policy)
                .defaultServiceConfig(
                        Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retries))))
                .build();
    }

    private static String greet(Channel channel) {
        return ClientCalls.blockingUnaryCall(channel, GreeterProcess.GREET, CallOptions.DEFAULT, "hello");
    }

    /** The results of the calls with one policy. */
    private record PolicyResult(Map<String, Integer> callsByServer, Samples latencies) {
        PolicyResult() {
            this(new ConcurrentHashMap<>(), new Samples());
        }

        /** Returns the slow server's call count relative to a normal server. */
        double share() {
            int totalCalls = callsByServer.values().stream().mapToInt(Integer::intValue).sum();
            int slowCalls = callsByServer.getOrDefault("slow", 0);
            return 2.0 * slowCalls / (totalCalls - slowCalls);
        }
    }

    private List<MeasuredValue> measureSlowServer(Rollcall rollcall, Consumer<String> progress) throws Exception {
        Map<String, PolicyResult> results = new LinkedHashMap<>();
        for (int round = 0; round <= ROUNDS; round++) {
            for (String policy : POLICIES) {
                // Round 0 is the warm-up.
                PolicyResult result = round == 0 ? new PolicyResult() : results.computeIfAbsent(policy, key -> new PolicyResult());
                ManagedChannel channel = openChannel(rollcall, policy);
                AtomicInteger remainingCalls = new AtomicInteger(round == 0 ? CALLS / 4 : CALLS);
                Workers.run(CALLERS, worker -> {
                    while (remainingCalls.getAndDecrement() > 0) {
                        long startNanos = time.nanoTime();
                        result.callsByServer.merge(greet(channel), 1, Integer::sum);
                        result.latencies.add(time.nanoTime() - startNanos);
                    }
                });
                channel.shutdownNow();
            }
            progress.accept("grpc: round " + round + " of " + ROUNDS);
        }
        List<MeasuredValue> values = new ArrayList<>();
        double baselineP99 = Objects.requireNonNull(results.get("round_robin")).latencies.millis(0.99);
        results.forEach((policy, result) -> {
            boolean isRollcall = policy.equals(RollcallGrpc.POLICY);
            String label = "a slow server's share: " + policy;
            MeasuredValue p99 =
                    reported("p99: " + policy, result.latencies.millis(0.99), "ms").withBaseline(baselineP99);
            values.add(isRollcall ? atMost(0.25, label, result.share(), "") : reported(label, result.share(), ""));
            values.add(isRollcall ? p99.atMost(0.5) : p99);
        });
        return values;
    }

    /**
     * Makes about 200 calls per second while one server is killed, one is drained and one is added. Slow start is
     * disabled, because it gives a new server 1 in 400 calls, and its first call would be a matter of chance.
     */
    private List<MeasuredValue> measureFaults(Rollcall rollcall, String registry) throws Exception {
        rollcall.service(GreeterProcess.SERVICE)
                .setPolicy(ServicePolicy.builder().slowStart(SlowStart.disabled()).build());
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger failures = new AtomicInteger();
        AtomicLong addedNanos = new AtomicLong();
        ManagedChannel channel = openChannel(rollcall, RollcallGrpc.POLICY);
        Workers.run(CALLERS, worker -> {
            if (worker == 0) {
                startGreeter(registry, "stays", FAST_LATENCY);
                Delay.sleep(FAULT_INTERVAL);
                servers.get(0).close();
                Delay.sleep(FAULT_INTERVAL);
                servers.get(1).process().destroy();
                Delay.sleep(FAULT_INTERVAL);
                startGreeter(registry, "added", FAST_LATENCY);
                addedNanos.set(time.nanoTime());
            }
            while (!firstCallNanos.containsKey("added") && (addedNanos.get() == 0 || time.nanoTime() - addedNanos.get() < 10e9)) {
                calls.incrementAndGet();
                try {
                    greet(channel);
                } catch (StatusRuntimeException e) {
                    failures.incrementAndGet();
                }
                Delay.sleep(CALL_INTERVAL);
            }
        });
        channel.shutdownNow();
        double waitSeconds = (firstCallNanos.getOrDefault("added", time.nanoTime()) - addedNanos.get()) / 1e9;
        return List.of(
                reported("calls while servers are killed, drained and added", calls.get(), ""),
                atMost(0, "failed calls", failures.get(), ""),
                atMost(1, "time until the new server is called", Math.max(0, waitSeconds), "s"));
    }

    private static List<MeasuredValue> measurePicks() {
        String instances =
                IntStream.range(0, 10).mapToObj(i -> Fleet.host(i) + ":8080").collect(Collectors.joining(","));
        try (Rollcall rollcall = Rollcall.connect("static:" + Fleet.SERVICE + "=" + instances)) {
            rollcall.service(Fleet.SERVICE).awaitInstances(10, Duration.ofSeconds(10));
            Peer grpcPeer = GrpcPeer.of("least_request_experimental", 10);
            Peer rollcallPeer = GrpcPeer.rollcall(rollcall);
            Spent grpcCost = new Spent(Long.MAX_VALUE, Long.MAX_VALUE);
            Spent rollcallCost = grpcCost;
            for (int round = 0; round < PICKING_ROUNDS; round++) {
                grpcCost = min(grpcCost, measureCost(grpcPeer));
                rollcallCost = min(rollcallCost, measureCost(rollcallPeer));
            }
            return List.of(
                    reported("time per pick, vs. least_request_experimental", (double) rollcallCost.cpuNanos() / PICKS, "ns")
                            .withBaseline((double) grpcCost.cpuNanos() / PICKS)
                            .atMost(MAX_PICK_RATIO),
                    atMost(
                            (double) (grpcCost.bytes() / PICKS),
                            "allocation per pick, vs. least_request_experimental",
                            (double) (rollcallCost.bytes() / PICKS),
                            "B"));
        }
    }

    private static Spent measureCost(Peer peer) {
        Spent initialUsage = Spent.now();
        for (int i = 0; i < PICKS; i++) {
            if (peer.pick() == null) {
                throw new IllegalStateException("no pick");
            }
        }
        return Spent.now().since(initialUsage);
    }

    private static Spent min(Spent first, Spent second) {
        return new Spent(Math.min(first.cpuNanos(), second.cpuNanos()), Math.min(first.bytes(), second.bytes()));
    }
}
