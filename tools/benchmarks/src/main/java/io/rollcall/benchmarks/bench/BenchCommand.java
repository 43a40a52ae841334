package io.rollcall.benchmarks.bench;

import io.rollcall.benchmarks.machine.Machine;
import io.rollcall.benchmarks.machine.MeasuringCommand;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code bench} command, which measures how long Rollcall takes to look up a service and pick an instance. The
 * command compares the times with minimal baseline implementations and, optionally, with other libraries.
 */
@Command(
        name = "bench",
        description = "Measures the cost of picks and lookups against baselines and other libraries.",
        mixinStandardHelpOptions = true)
public final class BenchCommand extends MeasuringCommand {
    private static final Duration QUICK_TIME_LIMIT = Duration.ofSeconds(50);

    @Option(
            names = "--quick",
            description = "Run fewer cases, with one JVM per case, and check no limits. Takes less than 60 s.")
    private boolean quickRun;

    @Option(names = "--peers", description = "Measure other load balancers against Rollcall's equivalent strategies.")
    private boolean peers;

    @Parameters(
            paramLabel = "NAME",
            description = "Run only the cases whose names contain one of these strings, and their baselines.")
    private List<String> names = List.of();

    private final Map<Case, Jmh.Cost> costs = new LinkedHashMap<>();
    private final List<Row> rows = new ArrayList<>();

    @Override
    public Integer call() {
        Catalogue fullCatalogue = peers ? Catalogue.peers(quickRun) : Catalogue.picks(quickRun);
        Catalogue catalogue = fullCatalogue.filterByName(names);
        if (catalogue.cases().isEmpty()) {
            throw usageError("NAME: " + names + " (expected: a substring of one of " + fullCatalogue + ")");
        }
        System.setProperty("jmh.ignoreLock", "true"); // Allow other JMH runs on this machine.
        Machine machine = Machine.startMonitoring();
        TimeSource time = TimeSource.system();
        long start = time.nanoTime();
        List<String> unmeasuredCases = new ArrayList<>();
        out().print(Row.header());
        for (Case benchmark : catalogue.cases()) {
            if (quickRun && time.nanoTime() - start > QUICK_TIME_LIMIT.toNanos()) {
                unmeasuredCases.add(benchmark.name());
            } else if (!measure(benchmark)) {
                unmeasuredCases.add(benchmark.name() + " (failed)");
            }
            out().flush(); // Flush after each case, so that an interrupted run still shows its results.
        }
        if (!unmeasuredCases.isEmpty()) {
            out().println("not measured: " + String.join(", ", unmeasuredCases));
        }
        // The ratios of two quick runs can differ by more than the limits allow.
        List<String> violations = quickRun ? List.of() : Limit.findViolations(rows);
        violations.forEach(out()::println);
        out().println(machine.describe());
        finishOutput(rows);
        boolean hasFailedCase = unmeasuredCases.stream().anyMatch(name -> name.endsWith("(failed)"));
        return hasFailedCase || !violations.isEmpty() ? 1 : 0;
    }

    /** Measures a case and returns whether it succeeded. A failed case does not stop the remaining cases. */
    private boolean measure(Case benchmark) {
        try {
            Jmh.Cost cost = (quickRun ? Jmh.QUICK : Jmh.FULL).measure(benchmark);
            costs.put(benchmark, cost);
            if (costs.keySet().stream().noneMatch(other -> other.isBaselineOf(benchmark))) {
                printRow(benchmark, cost, null, null);
            }
            costs.forEach((other, otherCost) -> {
                if (other.isBaselineOf(benchmark)) {
                    printRow(benchmark, cost, other.name(), cost.nanos() / otherCost.nanos());
                }
            });
            return true;
        } catch (RunnerException e) {
            err().println(benchmark + ": " + e.getMessage());
            return false;
        }
    }

    private void printRow(Case benchmark, Jmh.Cost cost, @Nullable String baseline, @Nullable Double ratio) {
        Row row = new Row(benchmark.name(), benchmark.n(), cost.nanos(), cost.bytes(), baseline, ratio);
        rows.add(row);
        out().print(row);
    }
}
