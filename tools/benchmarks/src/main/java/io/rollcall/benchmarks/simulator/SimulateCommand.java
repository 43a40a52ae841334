package io.rollcall.benchmarks.simulator;

import io.rollcall.benchmarks.machine.Machine;
import io.rollcall.benchmarks.machine.MeasuringCommand;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.random.RandomScenarios;
import io.rollcall.benchmarks.simulator.scenario.GossipingFleet;
import io.rollcall.benchmarks.simulator.scenario.Scenario;
import io.rollcall.benchmarks.simulator.scenario.Scenarios;
import io.rollcall.loadbalancer.strategy.Strategies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code simulate} command, which runs scenarios in virtual time and checks their targets. */
@Command(
        name = "simulate",
        description = "Runs scenarios in virtual time. Exits with 1 if a target is missed.",
        mixinStandardHelpOptions = true)
public final class SimulateCommand extends MeasuringCommand {
    @Option(names = "--scenario", split = ",", description = "The scenarios to run. Default: all.")
    private List<String> names = List.of();

    @Option(
            names = "--gossip",
            description = "Run the gossip scenarios instead of the load-balancing scenarios. Takes several minutes.")
    private boolean gossip;

    @Option(
            names = "--random",
            description = "Compare the default policy with round robin in 4,000 random scenarios. Takes minutes.")
    private boolean random;

    @Option(names = "--replay", paramLabel = "NUMBER", description = "Print and run one of the random scenarios.")
    private @Nullable Integer replay;

    @Option(
            names = "--strategies",
            split = ",",
            description = "The strategies to compare. Default: each scenario's own list.")
    private List<String> strategies = List.of();

    @Option(names = "--seed", description = "The seed of all random choices. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(names = "--plots", paramLabel = "DIR", description = "Write SVG charts to this directory.")
    private @Nullable Path plots;

    private final List<Scenario> balancingScenarios;

    /** Creates the command with its defaults. */
    public SimulateCommand() {
        this(Scenarios.all());
    }

    SimulateCommand(List<Scenario> balancingScenarios) {
        this.balancingScenarios = balancingScenarios;
    }

    @Override
    public Integer call() throws IOException {
        if (replay != null) {
            return replay(replay);
        }
        Machine machine = Machine.startMonitoring();
        List<ScenarioResult> runs =
                planRuns().parallelStream().map(Supplier::get).toList();
        List<Result> results = runs.stream().flatMap(ScenarioResult::results).toList();
        out().print(Result.header());
        results.forEach(out()::print);
        if (plots != null) {
            Plots.write(runs, plots).forEach(out()::println);
        }
        finishOutput(results);
        // Print the machine description to standard error, so that the same seed always gives the same standard output.
        err().println(machine.describe());
        return results.stream().allMatch(result -> result.figure().passes()) ? 0 : 1;
    }

    private int replay(int number) {
        if (number < 0 || number > RandomScenarios.MAX_NUMBER) {
            throw usageError("replay: " + number + " (expected: 0 to " + RandomScenarios.MAX_NUMBER + ")");
        }
        RandomScenarios.replay(seed, number, out());
        return 0;
    }

    private List<Supplier<ScenarioResult>> planRuns() {
        List<String> validStrategies = new ArrayList<>(Strategies.names());
        validStrategies.add(Cluster.ORACLE);
        selectScenarios().forEach(scenario -> validStrategies.addAll(scenario.strategies()));
        for (String strategy : strategies) {
            if (!validStrategies.contains(strategy)) {
                throw usageError("strategy", strategy, validStrategies);
            }
        }
        List<Supplier<ScenarioResult>> runs = new ArrayList<>();
        for (Scenario scenario : selectScenarios()) {
            (strategies.isEmpty() ? scenario.strategies() : strategies)
                    .stream()
                            .filter(scenario::supports)
                            .forEach(strategy -> runs.add(() -> ScenarioResult.run(scenario, strategy, seed)));
        }
        if (runs.isEmpty()) {
            throw usageError(
                    "strategies",
                    strategies.toString(),
                    selectScenarios().get(0).strategies());
        }
        return runs;
    }

    private List<Scenario> selectScenarios() {
        List<Scenario> candidates = availableScenarios();
        List<String> validNames = candidates.stream().map(Scenario::name).toList();
        for (String name : names) {
            if (validNames.stream().noneMatch(name::equalsIgnoreCase)) {
                throw usageError("scenario", name, validNames);
            }
        }
        return candidates.stream()
                .filter(s -> names.isEmpty() || names.stream().anyMatch(s.name()::equalsIgnoreCase))
                .toList();
    }

    private List<Scenario> availableScenarios() {
        if (gossip && random) {
            throw usageError("--gossip and --random cannot be combined.");
        }
        if (random) {
            return RandomScenarios.all(err());
        }
        return gossip ? GossipingFleet.all() : balancingScenarios;
    }

    private ParameterException usageError(String name, String value, List<String> expected) {
        return usageError(name + ": \"" + value + "\" (expected: one of " + expected + ")");
    }
}
