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
    private static final Duration QUICK = Duration.ofSeconds(50);

    @Option(names = "--quick", description = "Run fewer cases, with one JVM per case. Takes less than 60 s.")
    private boolean quick;

    @Option(names = "--peers", description = "Measure other load balancers against Rollcall's equivalent strategies.")
    private boolean peers;

    @Parameters(
            paramLabel = "NAME",
            description = "Run only the cases whose names contain one of these strings, and their baselines.")
    private List<String> names = List.of();

    private final Map<Case, Jmh.Cost> measured = new LinkedHashMap<>();
    private final List<Row> rows = new ArrayList<>();

    @Override
    public Integer call() {
        Catalogue all = peers ? Catalogue.peers(quick) : Catalogue.picks(quick);
        Catalogue catalogue = all.named(names);
        if (catalogue.cases().isEmpty()) {
            throw refused("NAME: " + names + " (expected: a substring of one of " + all + ")");
        }
        System.setProperty("jmh.ignoreLock", "true"); // Allow other JMH runs on this machine.
        Machine machine = Machine.watched();
        TimeSource time = TimeSource.system();
        long start = time.nanoTime();
        List<String> missing = new ArrayList<>();
        out().print(Row.head());
        for (Case next : catalogue.cases()) {
            if (quick && time.nanoTime() - start > QUICK.toNanos()) {
                missing.add(next.name());
            } else if (!measure(next)) {
                missing.add(next.name() + " (failed)");
            }
            out().flush(); // Flush after each case, so that an interrupted run still shows its results.
        }
        if (!missing.isEmpty()) {
            out().println("not measured: " + String.join(", ", missing));
        }
        out().println(machine.seen());
        end(rows);
        return missing.stream().anyMatch(name -> name.endsWith("(failed)")) ? 1 : 0;
    }

    /** Measures a case and returns whether it succeeded. A failed case does not stop the remaining cases. */
    private boolean measure(Case next) {
        try {
            Jmh.Cost cost = (quick ? Jmh.QUICK : Jmh.FULL).measure(next);
            measured.put(next, cost);
            if (measured.keySet().stream().noneMatch(other -> other.isBaselineOf(next))) {
                print(next, cost, null, null);
            }
            measured.forEach((other, itsCost) -> {
                if (other.isBaselineOf(next)) {
                    print(next, cost, other.name(), cost.nanos() / itsCost.nanos());
                }
            });
            return true;
        } catch (RunnerException e) {
            err().println(next + ": " + e.getMessage());
            return false;
        }
    }

    private void print(Case subject, Jmh.Cost cost, @Nullable String baseline, @Nullable Double ratio) {
        Row row = new Row(subject.name(), subject.n(), cost.nanos(), cost.bytes(), baseline, ratio);
        rows.add(row);
        out().print(row);
    }
}
