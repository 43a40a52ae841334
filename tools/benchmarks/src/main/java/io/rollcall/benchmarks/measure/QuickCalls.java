package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;
import static io.rollcall.benchmarks.measure.Services.Service.BUSY;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.measure.Workload.Style;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a quick call while many other calls to its service are open. One application runs at a time, because each
 * open call needs a file descriptor in the server.
 */
record QuickCalls(Services services) {
    private static final int WARM_UP_TURNS = 4;
    private static final int CALLS_PER_BATCH = 200;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);
    private static final int MAX_CHECKS = 3_000;

    private static final Workload REST_CLIENT = Workload.get("with RestClient", BUSY, Style.LOOP, 3_000);
    private static final Workload JAVA_CLIENT = Workload.get("with javaHttpClient()", BUSY, Style.JAVA_CLIENT, 3_000);

    /** The baseline is the JDK's client, because Apache's pool would hold only five open calls per instance. */
    List<MeasuredValue> compare(CallerApplication rollcall, CallerApplication jdk)
            throws IOException, InterruptedException {
        List<MeasuredValue> values = new ArrayList<>();
        for (int openCalls : List.of(200, 6_000)) {
            double baseline = measureBeside(openCalls, jdk, REST_CLIENT);
            for (Workload workload : List.of(REST_CLIENT, JAVA_CLIENT)) {
                String figure = workload.label() + ", beside " + openCalls + " open calls";
                values.add(reported(figure, measureBeside(openCalls, rollcall, workload), "µs")
                        .withBaseline(baseline));
            }
        }
        return values;
    }

    private double measureBeside(int openCalls, CallerApplication application, Workload workload)
            throws IOException, InterruptedException {
        for (int count = CALLS_PER_BATCH; count <= openCalls; count += CALLS_PER_BATCH) {
            application.openCalls(workload, CALLS_PER_BATCH);
            awaitOpenCalls(count);
        }
        Contender contender = new Contender(application, workload);
        Contender.measure(List.of(contender), WARM_UP_TURNS);
        services.endOpenCalls();
        return contender.cpuMicros();
    }

    private void awaitOpenCalls(int count) throws IOException, InterruptedException {
        for (int checks = 0; services.countOpenCalls() < count; checks++) {
            if (checks == MAX_CHECKS) {
                throw new IOException("open calls: " + services.countOpenCalls() + " (expected: " + count
                        + "). Next: raise the limit of open files with ulimit -n.");
            }
            Delay.sleep(CHECK_INTERVAL);
        }
    }
}
