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

/** Measures a quick call while many other calls to its service are open. Each needs a file descriptor in the server. */
record QuickCalls(Services services) {
    /** The JIT compiler has not yet seen {@code javaHttpClient()}, and compiles again after a burst of connections. */
    private static final int WARM_UP_TURNS = 20;

    private static final int CALLS_PER_BATCH = 200;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);
    private static final int MAX_CHECKS = 3_000;

    private static final Workload REST_CLIENT = Workload.get("with RestClient", BUSY, Style.LOOP, 1_000);
    private static final Workload JAVA_CLIENT = Workload.get("with javaHttpClient()", BUSY, Style.JAVA_CLIENT, 1_000);

    /** The baseline is the JDK's client, because Apache's pool would hold only five open calls per instance. */
    List<MeasuredValue> compare(CallerApplication rollcall, CallerApplication jdk)
            throws IOException, InterruptedException {
        List<MeasuredValue> values = new ArrayList<>();
        for (int openCalls : List.of(200, 6_000)) {
            for (Workload workload : List.of(REST_CLIENT, JAVA_CLIENT)) {
                open(openCalls, rollcall, workload);
                open(openCalls, jdk, REST_CLIENT);
                Contender own = new Contender(rollcall, workload);
                Contender spring = new Contender(jdk, REST_CLIENT);
                Contender.measure(List.of(own, spring), WARM_UP_TURNS);
                String figure = workload.label() + ", beside " + openCalls + " open calls";
                values.add(reported(figure, own.cpuMicros(), "µs").withBaseline(spring.cpuMicros()));
                services.endOpenCalls();
                rollcall.awaitOpenCalls();
                jdk.awaitOpenCalls();
            }
        }
        return values;
    }

    private void open(int openCalls, CallerApplication application, Workload workload)
            throws IOException, InterruptedException {
        int otherCalls = services.countOpenCalls();
        for (int count = CALLS_PER_BATCH; count <= openCalls; count += CALLS_PER_BATCH) {
            application.openCalls(workload, CALLS_PER_BATCH);
            awaitArrival(otherCalls + count);
        }
    }

    private void awaitArrival(int count) throws IOException, InterruptedException {
        for (int checks = 0; services.countOpenCalls() < count; checks++) {
            if (checks == MAX_CHECKS) {
                throw new IOException("open calls: " + services.countOpenCalls() + " (expected: " + count
                        + "). Next: raise the limit of open files with ulimit -n.");
            }
            Delay.sleep(CHECK_INTERVAL);
        }
    }
}
