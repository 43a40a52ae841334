package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;
import static io.rollcall.benchmarks.measure.Services.Service.CLEARTEXT;
import static io.rollcall.benchmarks.measure.Services.Service.HTTP_2;
import static io.rollcall.benchmarks.measure.Services.Service.TLS;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.benchmarks.measure.Workload.Style;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares the CPU time of the README's {@code @RollcallBalanced RestClient} with that of {@code @LoadBalanced
 * RestClient} on Spring Cloud. That client gets the JDK's HTTP client by default, and Apache's with Eureka's starter.
 *
 * <p>Three applications take turns. The JIT compiler's results vary between processes, so the rows with a limit are the
 * median of three sets of processes. The other rows run once.
 */
final class ClientCosts implements Experiment {
    private static final int INSTANCES = 3;
    /** With two cores, the JIT compiler is busy for the first 80,000 calls. */
    private static final int FIRST_WARM_UP_TURNS = 25;

    private static final int LATER_WARM_UP_TURNS = 16;
    /**
     * Fails if each call wakes another thread. The count includes the JVM's periodic threads, which add more per call
     * on a slow machine.
     */
    private static final double MAX_WAKE_UPS = 0.5;

    private static final Workload GET = Workload.get("in a loop", CLEARTEXT, Style.LOOP, 2_000);
    private static final Workload POST = Workload.post("in a loop", CLEARTEXT, Style.LOOP, 1_500);
    private static final Workload PAUSED_GET = Workload.get("with pauses", CLEARTEXT, Style.PAUSES, 300);
    private static final Workload PAUSED_POST = Workload.post("with pauses", CLEARTEXT, Style.PAUSES, 300);

    private static final Workload LARGE_POST =
            new Workload("POST of 1 MB", CLEARTEXT, "/users", Services.LARGE_BYTES, Style.LOOP, 15);

    private static final Workload WAKING_GET = Workload.get("for wake-ups", CLEARTEXT, Style.PAUSES, 1_500);

    private static final Workload VIRTUAL_GET =
            Workload.get("on virtual threads", CLEARTEXT, Style.VIRTUAL_THREADS, 2_500);

    /** The limits of CPU time leave room for the variation between sets of processes. */
    private static final Map<String, Double> MAX_RATIOS = Map.of(
            "GET in a loop, against the JDK's client", 0.5,
            "POST in a loop, against the JDK's client", 0.3,
            "GET with pauses, against the JDK's client", 0.6,
            "POST with pauses, against the JDK's client", 0.4,
            "GET in a loop, against Apache's", 1.45,
            "POST in a loop, against Apache's", 1.5,
            "POST of 1 MB, against Apache's", 1.25,
            "POST of 1 MB, allocation against Apache's", 0.6);

    private static final List<Workload> OTHER_WORKLOADS = List.of(
            Workload.get("in a served request", CLEARTEXT, Style.SERVED_REQUESTS, 600),
            Workload.get("with TLS", TLS, Style.LOOP, 800),
            Workload.get("with HTTP/2", HTTP_2, Style.LOOP, 800),
            Workload.post("with HTTP/2", HTTP_2, Style.LOOP, 600),
            new Workload("GET of 1 MB", CLEARTEXT, "/large", 0, Style.LOOP, 40));

    private final int runs;

    ClientCosts(int runs) {
        this.runs = runs;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        try (TemporaryFolder temporary = TemporaryFolder.create("rollcall-clients");
                Services services = new Services(INSTANCES)) {
            Path folder = temporary.path();
            for (int run = 1; run <= runs; run++) {
                progress.accept("clients: run " + run + " of " + runs);
                try (Comparison comparison = Comparison.start(services, folder)) {
                    values.addAll(comparison.measure(List.of(GET, POST), FIRST_WARM_UP_TURNS));
                    values.addAll(comparison.measure(List.of(PAUSED_GET, PAUSED_POST), 0));
                    values.addAll(comparison.measure(List.of(LARGE_POST), LATER_WARM_UP_TURNS));
                    values.add(comparison.measureAllocation(LARGE_POST));
                    if (run == runs) {
                        progress.accept("clients: other protocols and sizes");
                        values.addAll(comparison.measure(OTHER_WORKLOADS, LATER_WARM_UP_TURNS));
                        progress.accept("clients: beside open calls");
                        values.addAll(new QuickCalls(services).compare(comparison.rollcall, comparison.jdk));
                    }
                }
            }
            progress.accept("clients: virtual threads and wake-ups");
            try (Comparison comparison = Comparison.start(services, folder, "--spring.threads.virtual.enabled=true")) {
                values.addAll(comparison.measure(List.of(VIRTUAL_GET), FIRST_WARM_UP_TURNS));
            }
            values = takeMedians(values);
            values.add(measureWakeUps(services, folder, "without", "0"));
            values.add(measureWakeUps(services, folder, "with", "30s"));
        }
        return values;
    }

    private static List<MeasuredValue> takeMedians(List<MeasuredValue> values) {
        Map<String, List<MeasuredValue>> rows =
                values.stream().collect(groupingBy(MeasuredValue::figure, LinkedHashMap::new, toList()));
        List<MeasuredValue> medians = new ArrayList<>();
        rows.forEach((figure, row) -> {
            row.sort(Comparator.comparingDouble(value -> requireNonNull(value.ratio())));
            MeasuredValue median = row.get(row.size() / 2);
            Double maxRatio = MAX_RATIOS.get(figure);
            medians.add(maxRatio == null ? median : median.atMost(maxRatio));
        });
        return medians;
    }

    private static MeasuredValue measureWakeUps(Services services, Path folder, String label, String readTimeout)
            throws Exception {
        String setting = "--spring.http.clients.read-timeout=" + readTimeout;
        try (CallerApplication rollcall = CallerApplication.withRollcall(services, folder, setting)) {
            rollcall.runTurn(WAKING_GET);
            double wakeUps = rollcall.runTurn(WAKING_GET).wakeUps();
            return MeasuredValue.atMost(MAX_WAKE_UPS, "wake-ups per call, " + label + " socket timeouts", wakeUps, "");
        }
    }

    private record Comparison(CallerApplication rollcall, CallerApplication jdk, CallerApplication apache)
            implements AutoCloseable {
        private record Row(String figure, Contender rollcall, Contender spring) {}

        static Comparison start(Services services, Path folder, String... settings) throws Exception {
            return new Comparison(
                    CallerApplication.withRollcall(services, folder, settings),
                    CallerApplication.withSpringCloud(services, folder, "jdk", settings),
                    CallerApplication.withSpringCloud(services, folder, "http-components", settings));
        }

        List<MeasuredValue> measure(List<Workload> workloads, int warmUpTurns) throws IOException {
            List<Row> rows = new ArrayList<>();
            for (Workload workload : workloads) {
                Contender own = new Contender(rollcall, workload);
                rows.add(new Row(workload.label() + ", against the JDK's client", own, new Contender(jdk, workload)));
                if (workload.service() != HTTP_2) { // Apache's blocking client has no HTTP/2.
                    rows.add(new Row(workload.label() + ", against Apache's", own, new Contender(apache, workload)));
                }
            }
            Contender.measure(
                    rows.stream()
                            .flatMap(row -> Stream.of(row.rollcall, row.spring))
                            .distinct()
                            .toList(),
                    warmUpTurns);
            return rows.stream()
                    .map(row ->
                            reported(row.figure, row.rollcall.cpuMicros(), "µs").withBaseline(row.spring.cpuMicros()))
                    .toList();
        }

        MeasuredValue measureAllocation(Workload workload) throws IOException {
            String figure = workload.label() + ", allocation against Apache's";
            return reported(figure, rollcall.measureAllocation(workload), "KB")
                    .withBaseline(apache.measureAllocation(workload));
        }

        @Override
        public void close() {
            List.of(rollcall, jdk, apache).forEach(CallerApplication::close);
        }
    }
}
