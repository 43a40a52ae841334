package io.rollcall.benchmarks.experiment;

import io.rollcall.benchmarks.machine.Machine;
import io.rollcall.benchmarks.machine.MeasuringCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** A command that runs experiments sequentially. Subclasses supply the experiments. */
public abstract class ExperimentsCommand extends MeasuringCommand {
    private static final String FORMAT = "%-14s %-56s %12s %-3s %10s %8s %10s  %s%n";

    @Parameters(paramLabel = "NAME", description = "The experiments to run. Default: all.")
    private List<String> names = List.of();

    private final Map<String, Experiment> experiments;

    /**
     * Creates a command that runs the given experiments in the map's iteration order. The map's keys are the experiment
     * names.
     */
    protected ExperimentsCommand(Map<String, Experiment> experiments) {
        this.experiments = experiments;
    }

    @Override
    public final Integer call() throws Exception {
        Map<String, Experiment> selection = selectExperiments();
        Machine machine = Machine.startMonitoring();
        List<MeasuredValue> figures = new ArrayList<>();
        out().printf(FORMAT, "experiment", "figure", "value", "", "baseline", "ratio", "limit", "");
        for (Map.Entry<String, Experiment> experiment : selection.entrySet()) {
            for (MeasuredValue value : experiment.getValue().run(err()::println)) {
                figures.add(value.withExperiment(experiment.getKey()));
                out().print(formatRow(value.withExperiment(experiment.getKey())));
            }
            out().flush(); // Flush after each experiment, so that an interrupted run still shows its results.
        }
        out().println(machine.describe());
        finishOutput(figures);
        return figures.stream().allMatch(MeasuredValue::pass) ? 0 : 1;
    }

    private static String formatRow(MeasuredValue figure) {
        return String.format(
                Locale.ROOT,
                FORMAT,
                figure.experiment(),
                figure.figure(),
                formatNumber(figure.value(), "%.3f"),
                figure.unit(),
                formatNumber(figure.floor(), "%.3f"),
                formatNumber(figure.ratio(), "%.3f×"),
                figure.target() == null ? "" : figure.target(),
                figure.target() == null ? "" : verdictOf(figure));
    }

    private static String verdictOf(MeasuredValue figure) {
        return figure.pass() ? "ok" : "MISSED";
    }

    private static String formatNumber(@Nullable Double value, String format) {
        return value == null ? "" : String.format(Locale.ROOT, format, value);
    }

    private Map<String, Experiment> selectExperiments() {
        names.stream()
                .filter(name -> !experiments.containsKey(name))
                .findFirst()
                .ifPresent(name -> {
                    throw usageError("NAME: \"" + name + "\" (expected: one of " + experiments.keySet() + ")");
                });
        Map<String, Experiment> selection = new LinkedHashMap<>(experiments);
        selection.keySet().removeIf(name -> !names.isEmpty() && !names.contains(name));
        return selection;
    }
}
