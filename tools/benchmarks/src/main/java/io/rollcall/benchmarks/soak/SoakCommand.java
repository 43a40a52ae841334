package io.rollcall.benchmarks.soak;

import io.rollcall.benchmarks.machine.MeasuringCommand;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code soak} command, which runs a fleet under random faults. */
@Command(
        name = "soak",
        description =
                "Runs 50 registrations and 20 callers under random faults; exits with 1 if an invariant is violated.",
        mixinStandardHelpOptions = true)
public final class SoakCommand extends MeasuringCommand {
    private static final int SECONDS_PER_MINUTE = 60;

    @Option(
            names = "--minutes",
            description = "The number of minutes for which to inject faults. Default: ${DEFAULT-VALUE}.")
    private double minutes = 1;

    @Option(names = "--seed", description = "The random seed for faults and calls. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(
            names = "--slower",
            description = "The multiplier for heartbeat intervals, timeouts and fault durations. Use more than 1 on"
                    + " a busy machine. Default: ${DEFAULT-VALUE}.")
    private int slower = 1;

    @Override
    public Integer call() throws InterruptedException {
        if (!(minutes > 0)) {
            throw usageError("minutes: " + minutes + " (expected: > 0)");
        }
        if (slower < 1) {
            throw usageError("slower: " + slower + " (expected: at least 1)");
        }
        System.setProperty(SoakConfig.SLOWDOWN_PROPERTY, Integer.toString(slower));
        SoakReport report = new Soak(seed, Duration.ofMillis((long) (minutes * SECONDS_PER_MINUTE * 1000)), line -> {
                    out().println(line);
                    out().flush();
                })
                .run();
        SoakCounts counts = report.counts();
        out().println(report.violations() + " violations; " + counts.failed + " of " + counts.calls + " calls failed; "
                + counts.ordersInDoubt + " of " + counts.orders
                + " POSTs had an unknown outcome; the fleet converged at most "
                + report.settledMillis() + " ms after the faults of a round; threads " + report.threads() + ", heap "
                + report.heapMegabytes() + " MB");
        finishOutput(report);
        return report.violations() == 0 ? 0 : 1;
    }
}
