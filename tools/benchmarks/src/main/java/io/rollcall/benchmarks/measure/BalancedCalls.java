package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.measure.CallLoad.Compared;
import io.rollcall.benchmarks.measure.CallLoad.Way;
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
    private static final List<Integer> CALLERS = List.of(1, 8, 64);
    private static final double MAX_CPU_RATIO = 1.03;
    /**
     * The target for POST latency, as a multiple of plain OkHttp's latency. A load-balanced POST is slightly slower,
     * because Rollcall runs extra checks to avoid sending the POST twice.
     */
    private static final double MAX_LATENCY_RATIO = 1.05;

    private static final Duration PAUSE = Duration.ofMillis(1);
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(20);

    private final int warmUp;
    private final int calls;

    BalancedCalls() {
        this(40_000, 64_000);
    }

    /**
     * Creates the experiment.
     *
     * @param warmUp the number of warm-up calls
     * @param calls the number of measured calls at each concurrency level
     */
    BalancedCalls(int warmUp, int calls) {
        this.warmUp = warmUp;
        this.calls = calls;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        OkHttpClient plain = new OkHttpClient.Builder()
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
            return compared(new CallLoad(new Way(plain, urls), balanced(rollcall)), progress);
        } finally {
            plain.connectionPool().evictAll();
            plain.dispatcher().executorService().shutdown();
        }
    }

    private static Way balanced(Rollcall rollcall) {
        return new Way(rollcall.httpClient(), "http://" + SERVICE + "/users/42");
    }

    private List<MeasuredValue> compared(CallLoad load, Consumer<String> progress)
            throws InterruptedException, ExecutionException {
        List<MeasuredValue> values = new ArrayList<>();
        load.run(1, warmUp);
        progress.accept("calls: warm-up finished");
        for (int callers : CALLERS) {
            Compared compared = load.run(callers, calls);
            String who = callers == 1 ? "1 caller" : callers + " callers";
            values.addAll(latencies(who, compared));
            values.addAll(spent(who, compared));
            progress.accept("calls: " + who);
        }
        load.posting(Duration.ZERO).run(1, warmUp / 2);
        values.addAll(posts("POST", load.posting(Duration.ZERO).run(1, calls)));
        values.addAll(posts("POST after 1 ms", load.posting(PAUSE).run(1, calls / 16)));
        progress.accept("calls: POST");
        return values;
    }

    private List<MeasuredValue> posts(String what, Compared compared) {
        return List.of(
                latency(what, 0.5, compared).atMost(MAX_LATENCY_RATIO),
                latency(what, 0.99, compared),
                cpu(what, compared));
    }

    private List<MeasuredValue> latencies(String who, Compared compared) {
        List<MeasuredValue> values = new ArrayList<>();
        for (double share : new double[] {0.5, 0.99, 0.999}) {
            values.add(latency(who, share, compared));
        }
        return values;
    }

    private MeasuredValue latency(String who, double share, Compared compared) {
        String percentile = "p" + (share == 0.999 ? "99.9" : Math.round(100 * share));
        return reported(who + ", " + percentile, compared.balanced().latencies().micros(share), "µs")
                .over(compared.fixed().latencies().micros(share));
    }

    private List<MeasuredValue> spent(String who, Compared compared) {
        double more = compared.balanced().bytes().percentile(0.5)
                - compared.fixed().bytes().percentile(0.5);
        return List.of(
                cpu(who, compared).atMost(MAX_CPU_RATIO),
                reported(who + ", allocated", compared.balanced().bytes().percentile(0.5), "B")
                        .over(compared.fixed().bytes().percentile(0.5)),
                reported(who + ", allocated in addition to plain OkHttp", more, "B"));
    }

    private MeasuredValue cpu(String who, Compared compared) {
        return reported(
                        who + ", CPU of the caller's thread",
                        compared.balanced().cpu().micros(0.5),
                        "µs")
                .over(compared.fixed().cpu().micros(0.5));
    }
}
