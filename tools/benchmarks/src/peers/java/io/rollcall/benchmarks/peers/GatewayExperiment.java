package io.rollcall.benchmarks.peers;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.experiment.PeerExperiment;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.peers.GatewayCaller.Scenario;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a Rollcall caller of many services with the JDK's client, Curator and, optionally, another Rollcall build.
 * Each caller runs in a separate process, so that its threads, heap and CPU time can be measured.
 */
public final class GatewayExperiment implements PeerExperiment {
    private static final String BESIDE = "other build";

    private final @Nullable Path otherLibraries;

    /** Creates the experiment without another build. */
    public GatewayExperiment() {
        this(null);
    }

    private GatewayExperiment(@Nullable Path otherLibraries) {
        this.otherLibraries = otherLibraries;
    }

    @Override
    public String name() {
        return "gateway";
    }

    @Override
    public Experiment beside(Path checkout) {
        return new GatewayExperiment(checkout.resolve("tools/cli/target/lib"));
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        if (otherLibraries != null && !Files.isDirectory(otherLibraries)) {
            throw new IOException(otherLibraries + " does not exist. Next: build that checkout, see --help.");
        }
        System.setProperty("org.jboss.logging.provider", "slf4j"); // Undertow then logs only warnings.
        List<MeasuredValue> values = new ArrayList<>();
        progress.accept("gateway: slow calls");
        slowCalls(values);
        progress.accept("gateway: warm calls");
        warmCalls(values);
        progress.accept("gateway: idle services in ZooKeeper");
        idleInZookeeper(values);
        progress.accept("gateway: idle services in Rollcall's registry");
        idleInOwnRegistry(values);
        progress.accept("gateway: idle services in Kubernetes");
        idleInKubernetes(values);
        return values;
    }

    private void slowCalls(List<MeasuredValue> values) throws Exception {
        Results results = new Results(
                measureSlowCalls(null, Scenario.SLOW),
                measureSlowCalls(null, Scenario.SLOW_JDK),
                otherLibraries == null ? List.of() : measureSlowCalls(otherLibraries, Scenario.SLOW));
        results.add(values, 0, "10,000 slow calls, in flight", "", "JDK", null);
        // Before JDK 24, Rollcall uses platform threads.
        Double target = Runtime.version().feature() >= 24 ? Double.valueOf(0.1) : null;
        results.add(values, 1, "10,000 slow calls, threads", "", "JDK", target);
    }

    /** Each caller gets new instances, because instances keep the sockets of held calls open until they stop. */
    private static List<Double> measureSlowCalls(@Nullable Path libraries, Scenario scenario) throws Exception {
        try (GatewayInstances instances = new GatewayInstances(GatewayCaller.INSTANCES)) {
            return measure(libraries, scenario, instances.ports());
        }
    }

    private void warmCalls(List<MeasuredValue> values) throws Exception {
        try (GatewayInstances instances = new GatewayInstances(100 * GatewayCaller.INSTANCES)) {
            Results results = compare(Scenario.WARM, Scenario.WARM_JDK, instances.ports());
            results.add(values, 0, "2,500 warm calls, new connections", "", "JDK", 0.01);
            results.add(values, 1, "CPU time per warm call", "µs", "JDK", 0.4);
        }
    }

    private void idleInZookeeper(List<MeasuredValue> values) throws Exception {
        try (GatewayZookeeper zookeeper = new GatewayZookeeper(GatewayCaller.IDLE_SERVICES)) {
            Results results = compareConcurrently(Scenario.IDLE, Scenario.IDLE_CURATOR, zookeeper.address());
            results.add(values, 0, "1,000 idle services, CPU time per minute", "ms", "Curator", 0.1);
            results.add(values, 1, "heap per service", "KB", "Curator", 0.75);
        }
    }

    private void idleInOwnRegistry(List<MeasuredValue> values) throws Exception {
        String figure = "200 idle services, requests in 65 s";
        values.add(atMost(20, figure, requestsOfIdleCaller(null), ""));
        if (otherLibraries != null) {
            values.add(reported("  " + BESIDE, requestsOfIdleCaller(otherLibraries), ""));
        }
    }

    private static int requestsOfIdleCaller(@Nullable Path libraries) throws Exception {
        try (MockRegistry registry = MockRegistry.builder()
                .ttl(Duration.ofHours(1))
                .journalSize(10_000)
                .start()) {
            for (int i = 0; i < GatewayCaller.CHECKED_SERVICES * GatewayCaller.INSTANCES; i++) {
                registry.register(RegistrationRequest.of("s" + i / GatewayCaller.INSTANCES, "127.0.0.1", 10_000 + i)
                        .build());
            }
            Process caller = start(libraries, Scenario.CHECKS, registry.uri().toString());
            return countWhileIdle(caller, () -> registry.requests().size());
        }
    }

    private void idleInKubernetes(List<MeasuredValue> values) throws Exception {
        values.add(atMost(10, "50 idle services in Kubernetes, lists in 65 s", listsOfIdleCaller(null), ""));
        if (otherLibraries != null) {
            values.add(reported("  " + BESIDE, listsOfIdleCaller(otherLibraries), ""));
        }
    }

    private static int listsOfIdleCaller(@Nullable Path libraries) throws Exception {
        try (GatewayKubernetes api = new GatewayKubernetes()) {
            return countWhileIdle(start(libraries, Scenario.CHECKS_KUBERNETES, api.url()), api::lists);
        }
    }

    /** Returns how much {@code counter} grows between the caller's two lines of output, and stops the caller. */
    private static int countWhileIdle(Process caller, IntSupplier counter) throws Exception {
        try {
            readValues(caller);
            int before = counter.getAsInt();
            readValues(caller);
            return counter.getAsInt() - before;
        } finally {
            caller.destroyForcibly().waitFor();
        }
    }

    private Results compare(Scenario rollcall, Scenario peer, String argument) throws Exception {
        return new Results(
                measure(null, rollcall, argument),
                measure(null, peer, argument),
                otherLibraries == null ? List.of() : measure(otherLibraries, rollcall, argument));
    }

    /** Runs the callers concurrently, which saves time if they are mostly idle. */
    private Results compareConcurrently(Scenario rollcall, Scenario peer, String argument) throws Exception {
        List<Process> callers = new ArrayList<>();
        try {
            callers.add(start(null, rollcall, argument));
            callers.add(start(null, peer, argument));
            if (otherLibraries != null) {
                callers.add(start(otherLibraries, rollcall, argument));
            }
            return new Results(
                    readValues(callers.get(0)),
                    readValues(callers.get(1)),
                    otherLibraries == null ? List.of() : readValues(callers.get(2)));
        } finally {
            callers.forEach(caller -> caller.destroyForcibly().onExit().join());
        }
    }

    private static List<Double> measure(@Nullable Path libraries, Scenario scenario, String argument) throws Exception {
        Process caller = start(libraries, scenario, argument);
        try {
            return readValues(caller);
        } finally {
            caller.destroyForcibly().waitFor();
        }
    }

    /**
     * Starts a caller process.
     *
     * @param libraries the jars of another build, which take precedence over the jars of this build
     */
    private static Process start(@Nullable Path libraries, Scenario scenario, String argument) throws IOException {
        List<String> command = new ArrayList<>(ServerProcess.java(GatewayCaller.class, scenario, argument));
        if (libraries != null) {
            int classPath = command.indexOf("-cp") + 1;
            command.set(classPath, libraries + File.separator + "*" + File.pathSeparator + command.get(classPath));
        }
        command.addAll(1, List.of("-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static List<Double> readValues(Process caller) throws IOException {
        String line = caller.inputReader().readLine();
        if (line == null) {
            throw new IOException("The caller exited without a result. See its output for the cause.");
        }
        return Arrays.stream(line.split(" ")).map(Double::valueOf).toList();
    }

    /**
     * The values that each caller measured.
     *
     * @param otherBuild the values of the other build, or an empty list if there is no other build
     */
    private record Results(List<Double> rollcall, List<Double> peer, List<Double> otherBuild) {

        /**
         * Adds one metric to the results.
         *
         * @param maxRatio the maximum ratio to the other build, or null if there is no target
         */
        void add(
                List<MeasuredValue> values,
                int index,
                String figure,
                String unit,
                String peerName,
                @Nullable Double maxRatio) {
            MeasuredValue value = reported(figure, rollcall.get(index), unit);
            if (!otherBuild.isEmpty() && otherBuild.get(index) > 0) {
                value = value.over(otherBuild.get(index));
                value = maxRatio == null ? value : value.atMost(maxRatio);
            }
            values.add(value);
            values.add(reported("  " + peerName, peer.get(index), unit));
        }
    }
}
