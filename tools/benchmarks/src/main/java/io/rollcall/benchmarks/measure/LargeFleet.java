package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.pick.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the caller's CPU time for calls to a service with thousands of instances. In one variant, 50% of the
 * instances refuse connections.
 */
final class LargeFleet implements Experiment {
    private static final int CALLS = 200_000;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) {
        millis(1_000, true); // Warm up the JVM.
        return Stream.of(1_000, 10_000)
                .flatMap(size -> Stream.of(
                        reported("choose one of " + size + ", then select it", 1e3 * millis(size, false) / CALLS, "µs"),
                        reported("200,000 such calls while 50% refuse connections", millis(size, true), "ms")))
                .toList();
    }

    private static double millis(int size, boolean halfRefuses) {
        LoadBalancer balancer = Fleet.balancers(size, size).get(0);
        long begun = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int call = 0; call < CALLS; call++) {
            Selection selection =
                    balancer.select(RequestContext.empty(), balancer.choose()).orElseThrow();
            boolean refuses = halfRefuses && selection.instance().id().hashCode() % 2 == 0;
            selection.complete(refuses ? Outcome.CONNECTION_REFUSED : Outcome.SUCCESS);
        }
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begun) / 1e6;
    }
}
