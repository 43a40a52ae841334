package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.measure.CallLoad.Cost;
import io.rollcall.benchmarks.measure.CallLoad.Round;
import io.rollcall.benchmarks.measure.CallLoad.Workload;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;

/**
 * Compares load-balanced calls with plain OkHttp calls to fixed addresses, at several levels of concurrency. All
 * clients call the same three instances. A second plain client is the control: its distance from 1 × shows the noise.
 */
final class BalancedCalls implements Experiment {
    private static final String SERVICE = "user-service";
    private static final int INSTANCES = 3;
    private static final int ROUNDS = 5;
    private static final int MAX_ROUNDS = 14;

    /** The JIT compiler never stops entirely. Compilation counts as finished below this share of a round's duration. */
    private static final double MAX_COMPILATION_PERCENT = 3;

    private static final double MAX_TIMEOUT_ALLOCATION_RATIO = 1.2;

    /** A typical depth of a controller's stack in a web application. */
    private static final int STACK_DEPTH = 120;
    /** As in docs/guides/timeouts.md. Above 10 s, Rollcall would also raise OkHttp's socket timeouts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POST_DELAY = Duration.ofMillis(1);
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(20);

    private final int warmUpCalls;
    private final int calls;
    private final Duration timeout;

    BalancedCalls(boolean quickRun) {
        this(quickRun ? 30_000 : 100_000, quickRun ? 2_400 : 9_600, TIMEOUT);
    }

    /**
     * Creates the experiment.
     *
     * @param warmUpCalls the number of calls that each client makes before the first round
     * @param calls the number of calls that each client makes in a round
     * @param timeout the timeout of a call in the scenarios with timeouts. An attempt gets 25% of that time.
     */
    BalancedCalls(int warmUpCalls, int calls, Duration timeout) {
        this.warmUpCalls = warmUpCalls;
        this.calls = calls;
        this.timeout = timeout;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        OkHttpClient plainClient = createPlainClient();
        OkHttpClient controlClient = createPlainClient();
        try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Upstream users = registry.upstream(SERVICE)
                        .instances(INSTANCES)
                        .respond(200, "ok")
                        .start();
                Rollcall rollcall = Rollcall.connect(registry.uri());
                Rollcall rollcallWithTimeout = connect(registry, policy -> policy.timeout(timeout));
                Rollcall rollcallWithBothTimeouts =
                        connect(registry, policy -> policy.timeout(timeout).attemptTimeout(timeout.dividedBy(4)))) {
            String[] urls = users.instances().stream()
                    .map(instance -> instance.uri() + "/users/42")
                    .toArray(String[]::new);
            Workload balanced = createWorkload(rollcall);
            CallLoad load = new CallLoad(new Workload(plainClient, urls), balanced, new Workload(controlClient, urls));
            CallLoad timeoutLoad = new CallLoad(balanced, createWorkload(rollcallWithTimeout), balanced);
            CallLoad bothTimeoutsLoad = new CallLoad(
                    new Workload(plainClient.newBuilder().callTimeout(timeout).build(), urls),
                    createWorkload(rollcallWithBothTimeouts),
                    new Workload(controlClient.newBuilder().callTimeout(timeout).build(), urls));
            load.run(1, warmUpCalls);
            // Many callers come last, because they leave idle connections that OkHttp scans in each later call.
            return runScenarios(
                    List.of(
                            new Scenario("1 caller", load, 1, calls, Kind.GET),
                            new Scenario("POST", load.withPosts(Duration.ZERO), 1, calls, Kind.POST),
                            new Scenario("POST after 1 ms", load.withPosts(POST_DELAY), 1, calls / 24, Kind.POST),
                            new Scenario(
                                    "timeout against none",
                                    timeoutLoad.withExtraFrames(STACK_DEPTH),
                                    1,
                                    calls,
                                    Kind.TIMEOUT),
                            new Scenario(
                                    "both timeouts",
                                    bothTimeoutsLoad.withExtraFrames(STACK_DEPTH),
                                    1,
                                    calls,
                                    Kind.BOTH_TIMEOUTS),
                            new Scenario("8 callers", load, 8, calls, Kind.GET),
                            new Scenario("64 callers", load, 64, calls, Kind.GET)),
                    progress);
        } finally {
            plainClient.connectionPool().evictAll();
            controlClient.connectionPool().evictAll();
        }
    }

    private static Rollcall connect(MockRegistry registry, Consumer<ServicePolicy.Builder> policy) {
        return Rollcall.builder()
                .registry(registry.uri().toString())
                .service(SERVICE, policy)
                .build();
    }

    private static Workload createWorkload(Rollcall rollcall) {
        rollcall.service(SERVICE).awaitInstances(INSTANCES, DISCOVERY_TIMEOUT);
        return new Workload(rollcall.httpClient(), "http://" + SERVICE + "/users/42");
    }

    private static OkHttpClient createPlainClient() {
        return new OkHttpClient.Builder()
                .connectionPool(new ConnectionPool(256, 15, TimeUnit.SECONDS))
                .build();
    }

    /** The limits of each kind of call are somewhat above the published results, so that they catch a regression. */
    private enum Kind {
        GET(1.4, 2_600),
        /** Costs more than a GET, because Rollcall runs extra checks to avoid sending the POST twice. */
        POST(1.5, 2_600),
        /** Has {@code timeout}. The baseline is Rollcall without a timeout. */
        TIMEOUT(1.3, 2_600),
        /** Has {@code timeout} and {@code attemptTimeout}. The baseline is OkHttp with {@code callTimeout}. */
        BOTH_TIMEOUTS(1.65, 4_600);

        private final double maxCpuRatio;
        private final double maxExtraBytes;

        Kind(double maxCpuRatio, double maxExtraBytes) {
            this.maxCpuRatio = maxCpuRatio;
            this.maxExtraBytes = maxExtraBytes;
        }
    }

    private record Scenario(String label, CallLoad load, int callers, int calls, Kind kind) {
        Round runRound() throws InterruptedException, ExecutionException {
            Round round = load.run(callers, calls);
            if (callers > 1 && round.compilationPercent() > MAX_COMPILATION_PERCENT) {
                load.run(1, calls); // Many callers starve the JIT compiler, so let it catch up before the next round.
            }
            return round;
        }
    }

    private static List<MeasuredValue> runScenarios(List<Scenario> scenarios, Consumer<String> progress)
            throws InterruptedException, ExecutionException {
        List<MeasuredValue> values = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            progress.accept("calls: " + scenario.label());
            List<Round> rounds = runUntilCompiled(scenario);
            if (averageCompilationPercent(rounds) > MAX_COMPILATION_PERCENT) {
                progress.accept("calls: JIT compilation has not finished, so these results are less reliable");
            }
            values.addAll(summarize(scenario, rounds));
            if (scenario.callers() == 1) {
                values.addAll(summarizeAllThreads(scenario, rounds));
            }
        }
        return values;
    }

    /**
     * Runs rounds until the last {@value #ROUNDS} needed hardly any compilation, and returns those rounds. Each
     * scenario takes new branches, so the JVM compiles again.
     */
    private static List<Round> runUntilCompiled(Scenario scenario) throws InterruptedException, ExecutionException {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < MAX_ROUNDS; i++) {
            rounds.add(scenario.runRound());
            if (rounds.size() > ROUNDS) {
                rounds.remove(0);
                if (averageCompilationPercent(rounds) <= MAX_COMPILATION_PERCENT) {
                    break;
                }
            }
        }
        return rounds;
    }

    private static double averageCompilationPercent(List<Round> rounds) {
        return rounds.stream().mapToDouble(Round::compilationPercent).average().orElseThrow();
    }

    private static List<MeasuredValue> summarize(Scenario scenario, List<Round> rounds) {
        String prefix = scenario.label() + ", ";
        Ratios cpu = new Ratios(rounds, Round::balanced, Cost::cpuMicrosPerCall, "µs");
        Ratios controlCpu = new Ratios(rounds, Round::control, Cost::cpuMicrosPerCall, "µs");
        MeasuredValue medianCpu = cpu.median(prefix + "CPU of the caller's thread");
        MeasuredValue allocation =
                new Ratios(rounds, Round::balanced, Cost::bytesPerCall, "B").median(prefix + "allocated");
        double extraBytes = medianOf(
                rounds, round -> round.balanced().bytesPerCall() - round.fixed().bytesPerCall());
        return List.of(
                medianCpu.atMost(scenario.kind().maxCpuRatio),
                cpu.lowest(prefix + "CPU, lowest round"),
                cpu.highest(prefix + "CPU, highest round"),
                controlCpu.lowest(prefix + "CPU of the control, lowest round"),
                controlCpu.highest(prefix + "CPU of the control, highest round"),
                compareLatencies(rounds, 0.5).median(prefix + "p50"),
                compareLatencies(rounds, 0.99).median(prefix + "p99"),
                scenario.kind() == Kind.TIMEOUT ? allocation.atMost(MAX_TIMEOUT_ALLOCATION_RATIO) : allocation,
                atMost(scenario.kind().maxExtraBytes, prefix + "additional allocation", extraBytes, "B"),
                reported(prefix + "JIT compilation", averageCompilationPercent(rounds), "%"));
    }

    private static List<MeasuredValue> summarizeAllThreads(Scenario scenario, List<Round> rounds) {
        Ratios cpu = new Ratios(
                rounds, Round::balanced, cost -> cost.processCpuNanos().micros(0.5), "µs");
        Ratios allocation = new Ratios(
                rounds, Round::balanced, cost -> (double) cost.processBytes().percentile(0.5), "B");
        return List.of(
                cpu.median(scenario.label() + ", all threads: CPU"),
                allocation.median(scenario.label() + ", all threads: allocated"));
    }

    private static Ratios compareLatencies(List<Round> rounds, double quantile) {
        return new Ratios(rounds, Round::balanced, cost -> cost.latencies().micros(quantile), "µs");
    }

    private static double medianOf(List<Round> rounds, ToDoubleFunction<Round> metric) {
        return rounds.stream().mapToDouble(metric).sorted().toArray()[rounds.size() / 2];
    }

    /** Compares a client with the plain client of the same round, and ranks the rounds by that ratio. */
    private record Ratios(
            List<Round> rounds, Function<Round, Cost> client, ToDoubleFunction<Cost> metric, String unit) {
        MeasuredValue lowest(String figure) {
            return sortByRatio(figure).get(0);
        }

        MeasuredValue median(String figure) {
            return sortByRatio(figure).get(rounds.size() / 2);
        }

        MeasuredValue highest(String figure) {
            return sortByRatio(figure).get(rounds.size() - 1);
        }

        private List<MeasuredValue> sortByRatio(String figure) {
            return rounds.stream()
                    .map(round -> reported(figure, metric.applyAsDouble(client.apply(round)), unit)
                            .withBaseline(metric.applyAsDouble(round.fixed())))
                    .sorted(Comparator.comparingDouble(value -> Objects.requireNonNull(value.ratio())))
                    .toList();
        }
    }
}
