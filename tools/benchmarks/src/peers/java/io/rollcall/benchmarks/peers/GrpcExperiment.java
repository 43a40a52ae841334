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
 * experiment measures the share of a slow server, failures while servers change, and the cost of a pick. It uses an
 * in-process registry unless the environment variable {@code ROLLCALL_REGISTRY} is set.
 */
public final class GrpcExperiment implements PeerExperiment, InstrumentationListener {
    private static final List<String> POLICIES =
            List.of("round_robin", "least_request_experimental", RollcallGrpc.POLICY);

    private static final Duration QUICK = Duration.ofMillis(5);
    private static final Duration SLOW = QUICK.multipliedBy(20);
    private static final int CALLERS = 24;
    private static final int CALLS = 900;
    private static final int ROUNDS = 2;
    private static final Duration PAUSE = Duration.ofMillis(115);
    private static final Duration BETWEEN = Duration.ofSeconds(4);
    private static final int PICKS = 2_000_000;
    private static final int PICKING_ROUNDS = 8;

    private final TimeSource time = TimeSource.system();
    /** The time at which each server received its first call. */
    private final Map<String, Long> first = new ConcurrentHashMap<>();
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
        try (MockRegistry own = MockRegistry.start()) {
            String registry = url == null ? own.uri().toString() : url;
            progress.accept("grpc: registry " + registry);
            try (Rollcall rollcall =
                    Rollcall.builder().registry(registry).listener(this).build()) {
                greeter(registry, "a", QUICK);
                greeter(registry, "b", QUICK);
                greeter(registry, "slow", SLOW);
                rollcall.service(GreeterProcess.SERVICE).awaitInstances(3, Duration.ofSeconds(20));
                values.addAll(slowServer(rollcall, progress));
                values.addAll(faults(rollcall, registry));
            } finally { // Stop the servers while the registry is still running, so that they can deregister.
                servers.forEach(server -> server.process().destroy());
                servers.forEach(server -> server.process().onExit().join());
            }
        }
        progress.accept("grpc: calls measured, measuring picks");
        values.addAll(picks());
        return values;
    }

    @Override
    public void onSelected(ServiceInstance instance) {
        first.computeIfAbsent(instance.id(), any -> time.nanoTime());
    }

    private void greeter(String registry, String name, Duration work) throws IOException {
        servers.add(ServerProcess.start(GreeterProcess.class, registry, name, work));
    }

    private static ManagedChannel channel(Rollcall rollcall, String policy) {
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
    private record Seen(Map<String, Integer> answered, Samples took) {
        Seen() {
            this(new ConcurrentHashMap<>(), new Samples());
        }

        /** Returns the slow server's call count relative to a normal server. */
        double share() {
            int all = answered.values().stream().mapToInt(Integer::intValue).sum();
            int slow = answered.getOrDefault("slow", 0);
            return 2.0 * slow / (all - slow);
        }
    }

    private List<MeasuredValue> slowServer(Rollcall rollcall, Consumer<String> progress) throws Exception {
        Map<String, Seen> seen = new LinkedHashMap<>();
        for (int round = 0; round <= ROUNDS; round++) {
            for (String policy : POLICIES) {
                // Round 0 is the warm-up.
                Seen one = round == 0 ? new Seen() : seen.computeIfAbsent(policy, any -> new Seen());
                ManagedChannel channel = channel(rollcall, policy);
                AtomicInteger left = new AtomicInteger(round == 0 ? CALLS / 4 : CALLS);
                Workers.run(CALLERS, worker -> {
                    while (left.getAndDecrement() > 0) {
                        long begin = time.nanoTime();
                        one.answered.merge(greet(channel), 1, Integer::sum);
                        one.took.add(time.nanoTime() - begin);
                    }
                });
                channel.shutdownNow();
            }
            progress.accept("grpc: round " + round + " of " + ROUNDS);
        }
        List<MeasuredValue> values = new ArrayList<>();
        double floor = Objects.requireNonNull(seen.get("round_robin")).took.millis(0.99);
        seen.forEach((policy, one) -> {
            boolean own = policy.equals(RollcallGrpc.POLICY);
            String share = "a slow server's share: " + policy;
            MeasuredValue p99 =
                    reported("p99: " + policy, one.took.millis(0.99), "ms").over(floor);
            values.add(own ? atMost(0.25, share, one.share(), "") : reported(share, one.share(), ""));
            values.add(own ? p99.atMost(0.5) : p99);
        });
        return values;
    }

    /** Makes about 200 calls per second while one server is killed, one is drained and one is added. */
    private List<MeasuredValue> faults(Rollcall rollcall, String registry) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        AtomicLong added = new AtomicLong();
        ManagedChannel channel = channel(rollcall, RollcallGrpc.POLICY);
        Workers.run(CALLERS, worker -> {
            if (worker == 0) {
                greeter(registry, "stays", QUICK);
                Delay.of(BETWEEN);
                servers.get(0).close();
                Delay.of(BETWEEN);
                servers.get(1).process().destroy();
                Delay.of(BETWEEN);
                greeter(registry, "added", QUICK);
                added.set(time.nanoTime());
            }
            while (!first.containsKey("added") && (added.get() == 0 || time.nanoTime() - added.get() < 10e9)) {
                calls.incrementAndGet();
                try {
                    greet(channel);
                } catch (StatusRuntimeException e) {
                    failed.incrementAndGet();
                }
                Delay.of(PAUSE);
            }
        });
        channel.shutdownNow();
        double wait = (first.getOrDefault("added", time.nanoTime()) - added.get()) / 1e9;
        return List.of(
                reported("calls while servers are killed, drained and added", calls.get(), ""),
                atMost(0, "failed calls", failed.get(), ""),
                atMost(1, "time until the new server is called", Math.max(0, wait), "s"));
    }

    private static List<MeasuredValue> picks() {
        String instances =
                IntStream.range(0, 10).mapToObj(i -> Fleet.host(i) + ":8080").collect(Collectors.joining(","));
        try (Rollcall rollcall = Rollcall.connect("static:" + Fleet.SERVICE + "=" + instances)) {
            rollcall.service(Fleet.SERVICE).awaitInstances(10, Duration.ofSeconds(10));
            Peer theirs = GrpcPeer.of("least_request_experimental", 10);
            Peer own = GrpcPeer.rollcall(rollcall);
            Spent least = new Spent(Long.MAX_VALUE, Long.MAX_VALUE);
            Spent ours = least;
            for (int round = 0; round < PICKING_ROUNDS; round++) {
                least = better(least, spent(theirs));
                ours = better(ours, spent(own));
            }
            return List.of(
                    reported("time per pick, vs. least_request_experimental", (double) ours.cpuNanos() / PICKS, "ns")
                            .over((double) least.cpuNanos() / PICKS)
                            .atMost(1.5),
                    atMost(
                            (double) (least.bytes() / PICKS),
                            "allocation per pick, vs. least_request_experimental",
                            (double) (ours.bytes() / PICKS),
                            "B"));
        }
    }

    private static Spent spent(Peer peer) {
        Spent before = Spent.now();
        for (int i = 0; i < PICKS; i++) {
            if (peer.pick() == null) {
                throw new IllegalStateException("no pick");
            }
        }
        return Spent.now().since(before);
    }

    private static Spent better(Spent one, Spent other) {
        return new Spent(Math.min(one.cpuNanos(), other.cpuNanos()), Math.min(one.bytes(), other.bytes()));
    }
}
