package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.measure.CallLoad.Cost;
import io.rollcall.benchmarks.measure.CallLoad.Round;
import io.rollcall.benchmarks.measure.CallLoad.Workload;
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

    private static final double MAX_CPU_RATIO = 1.05;
    private static final double MAX_EXTRA_BYTES = 1_100;
    /**
     * The target for POST latency, as a multiple of plain OkHttp's latency. A load-balanced POST is slightly slower,
     * because Rollcall runs extra checks to avoid sending the POST twice.
     */
    private static final double MAX_LATENCY_RATIO = 1.05;

    private static final Duration POST_DELAY = Duration.ofMillis(1);
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(20);

    private final int warmUpCalls;
    private final int calls;

    BalancedCalls() {
        this(100_000, 9_600);
    }

    /**
     * Creates the experiment.
     *
     * @param warmUpCalls the number of calls that each client makes before the first round
     * @param calls the number of calls that each client makes in a round
     */
    BalancedCalls(int warmUpCalls, int calls) {
        this.warmUpCalls = warmUpCalls;
        this.calls = calls;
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
                Rollcall rollcall = Rollcall.connect(registry.uri())) {
            rollcall.service(SERVICE).awaitInstances(INSTANCES, DISCOVERY_TIMEOUT);
            String[] urls = users.instances().stream()
                    .map(instance -> instance.uri() + "/users/42")
                    .toArray(String[]::new);
            CallLoad load = new CallLoad(
                    new Workload(plainClient, urls),
                    new Workload(rollcall.httpClient(), "http://" + SERVICE + "/users/42"),
                    new Workload(controlClient, urls));
            return compareClients(load, progress);
        } finally {
            plainClient.connectionPool().evictAll();
            controlClient.connectionPool().evictAll();
        }
    }

    private static OkHttpClient createPlainClient() {
        return new OkHttpClient.Builder()
                .connectionPool(new ConnectionPool(256, 15, TimeUnit.SECONDS))
                .build();
    }

    private record Scenario(String label, CallLoad load, int callers, int calls, boolean isPost) {
        Round runRound() throws InterruptedException, ExecutionException {
            Round round = load.run(callers, calls);
            if (callers > 1 && round.compilationPercent() > MAX_COMPILATION_PERCENT) {
                load.run(1, calls); // Many callers starve the JIT compiler, so let it catch up before the next round.
            }
            return round;
        }
    }

    private List<MeasuredValue> compareClients(CallLoad load, Consumer<String> progress)
            throws InterruptedException, ExecutionException {
        // Many callers come last, because they leave idle connections that OkHttp scans in each later call.
        List<Scenario> scenarios = List.of(
                new Scenario("1 caller", load, 1, calls, false),
                new Scenario("POST", load.withPosts(Duration.ZERO), 1, calls, true),
                new Scenario("POST after 1 ms", load.withPosts(POST_DELAY), 1, calls / 24, true),
                new Scenario("8 callers", load, 8, calls, false),
                new Scenario("64 callers", load, 64, calls, false));
        load.run(1, warmUpCalls);
        List<MeasuredValue> values = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            progress.accept("calls: " + scenario.label());
            values.addAll(summarize(scenario, runUntilCompiled(scenario)));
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
        MeasuredValue p50 = compareLatencies(rounds, 0.5).median(prefix + "p50");
        double extraBytes = medianOf(
                rounds, round -> round.balanced().bytesPerCall() - round.fixed().bytesPerCall());
        return List.of(
                scenario.isPost() ? medianCpu : medianCpu.atMost(MAX_CPU_RATIO),
                cpu.lowest(prefix + "CPU, lowest round"),
                cpu.highest(prefix + "CPU, highest round"),
                controlCpu.lowest(prefix + "CPU of the control, lowest round"),
                controlCpu.highest(prefix + "CPU of the control, highest round"),
                scenario.isPost() ? p50.atMost(MAX_LATENCY_RATIO) : p50,
                compareLatencies(rounds, 0.99).median(prefix + "p99"),
                new Ratios(rounds, Round::balanced, Cost::bytesPerCall, "B").median(prefix + "allocated"),
                atMost(MAX_EXTRA_BYTES, prefix + "allocated in addition to plain OkHttp", extraBytes, "B"),
                atMost(MAX_COMPILATION_PERCENT, prefix + "JIT compilation", averageCompilationPercent(rounds), "%"));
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
