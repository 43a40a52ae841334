package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.measure.CallLoad.Comparison;
import io.rollcall.benchmarks.measure.CallLoad.Workload;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;

/**
 * Compares load-balanced calls with plain OkHttp calls to fixed addresses, at several levels of concurrency. Both
 * clients call the same three instances and have the same connection pool settings.
 */
final class BalancedCalls implements Experiment {
    private static final String SERVICE = "user-service";
    private static final int INSTANCES = 3;
    private static final List<Integer> CALLER_COUNTS = List.of(1, 8, 64);
    private static final double MAX_CPU_RATIO = 1.03;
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
        this(40_000, 64_000);
    }

    /**
     * Creates the experiment.
     *
     * @param warmUpCalls the number of warm-up calls
     * @param calls the number of measured calls at each concurrency level
     */
    BalancedCalls(int warmUpCalls, int calls) {
        this.warmUpCalls = warmUpCalls;
        this.calls = calls;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        OkHttpClient plainClient = new OkHttpClient.Builder()
                .connectionPool(new ConnectionPool(256, 15, TimeUnit.SECONDS))
                .build();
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
            return compareClients(new CallLoad(new Workload(plainClient, urls), balancedWorkload(rollcall)), progress);
        } finally {
            plainClient.connectionPool().evictAll();
            plainClient.dispatcher().executorService().shutdown();
        }
    }

    private static Workload balancedWorkload(Rollcall rollcall) {
        return new Workload(rollcall.httpClient(), "http://" + SERVICE + "/users/42");
    }

    private List<MeasuredValue> compareClients(CallLoad load, Consumer<String> progress)
            throws InterruptedException, ExecutionException {
        List<MeasuredValue> values = new ArrayList<>();
        load.run(1, warmUpCalls);
        progress.accept("calls: warm-up finished");
        for (int callers : CALLER_COUNTS) {
            Comparison comparison = load.run(callers, calls);
            String label = callers == 1 ? "1 caller" : callers + " callers";
            values.addAll(latencies(label, comparison));
            values.addAll(resourceUsage(label, comparison));
            progress.accept("calls: " + label);
        }
        load.withPosts(Duration.ZERO).run(1, warmUpCalls / 2);
        values.addAll(postFigures("POST", load.withPosts(Duration.ZERO).run(1, calls)));
        values.addAll(postFigures("POST after 1 ms", load.withPosts(POST_DELAY).run(1, calls / 16)));
        progress.accept("calls: POST");
        return values;
    }

    private List<MeasuredValue> postFigures(String label, Comparison comparison) {
        return List.of(
                latency(label, 0.5, comparison).atMost(MAX_LATENCY_RATIO),
                latency(label, 0.99, comparison),
                cpu(label, comparison));
    }

    private List<MeasuredValue> latencies(String label, Comparison comparison) {
        List<MeasuredValue> values = new ArrayList<>();
        for (double quantile : new double[] {0.5, 0.99, 0.999}) {
            values.add(latency(label, quantile, comparison));
        }
        return values;
    }

    private MeasuredValue latency(String label, double quantile, Comparison comparison) {
        String percentile = "p" + (quantile == 0.999 ? "99.9" : Math.round(100 * quantile));
        return reported(
                        label + ", " + percentile,
                        comparison.balanced().latencies().micros(quantile),
                        "µs")
                .withBaseline(comparison.fixed().latencies().micros(quantile));
    }

    private List<MeasuredValue> resourceUsage(String label, Comparison comparison) {
        double extraBytes = comparison.balanced().bytes().percentile(0.5)
                - comparison.fixed().bytes().percentile(0.5);
        return List.of(
                cpu(label, comparison).atMost(MAX_CPU_RATIO),
                reported(label + ", allocated", comparison.balanced().bytes().percentile(0.5), "B")
                        .withBaseline(comparison.fixed().bytes().percentile(0.5)),
                reported(label + ", allocated in addition to plain OkHttp", extraBytes, "B"));
    }

    private MeasuredValue cpu(String label, Comparison comparison) {
        return reported(
                        label + ", CPU of the caller's thread",
                        comparison.balanced().cpu().micros(0.5),
                        "µs")
                .withBaseline(comparison.fixed().cpu().micros(0.5));
    }
}
