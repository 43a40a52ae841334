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
            description = "Compare the default policy with round robin in 2,200 random scenarios. Takes minutes.")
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

    private final List<Scenario> balancing;

    /** Creates the command with its defaults. */
    public SimulateCommand() {
        this(Scenarios.all());
    }

    SimulateCommand(List<Scenario> balancing) {
        this.balancing = balancing;
    }

    @Override
    public Integer call() throws IOException {
        if (replay != null) {
            return replay(replay);
        }
        Machine machine = Machine.watched();
        List<Played> played = plays().parallelStream().map(Supplier::get).toList();
        List<Result> results = played.stream().flatMap(Played::results).toList();
        out().print(Result.head());
        results.forEach(out()::print);
        if (plots != null) {
            Plots.write(played, plots).forEach(out()::println);
        }
        end(results);
        // Print the machine description to standard error, so that the same seed always gives the same standard output.
        err().println(machine.seen());
        return results.stream().allMatch(result -> result.figure().passes()) ? 0 : 1;
    }

    private int replay(int number) {
        if (number < 0 || number > RandomScenarios.MAX_NUMBER) {
            throw refused("replay: " + number + " (expected: 0 to " + RandomScenarios.MAX_NUMBER + ")");
        }
        RandomScenarios.replay(seed, number, out());
        return 0;
    }

    private List<Supplier<Played>> plays() {
        List<String> known = new ArrayList<>(Strategies.names());
        known.add(Cluster.ORACLE);
        scenarios().forEach(scenario -> known.addAll(scenario.strategies()));
        for (String strategy : strategies) {
            if (!known.contains(strategy)) {
                throw refused("strategy", strategy, known);
            }
        }
        List<Supplier<Played>> plays = new ArrayList<>();
        for (Scenario scenario : scenarios()) {
            (strategies.isEmpty() ? scenario.strategies() : strategies)
                    .stream()
                            .filter(scenario::plays)
                            .forEach(strategy -> plays.add(() -> Played.of(scenario, strategy, seed)));
        }
        if (plays.isEmpty()) {
            throw refused(
                    "strategies", strategies.toString(), scenarios().get(0).strategies());
        }
        return plays;
    }

    private List<Scenario> scenarios() {
        List<Scenario> all = available();
        List<String> known = all.stream().map(Scenario::name).toList();
        for (String name : names) {
            if (known.stream().noneMatch(name::equalsIgnoreCase)) {
                throw refused("scenario", name, known);
            }
        }
        return all.stream()
                .filter(s -> names.isEmpty() || names.stream().anyMatch(s.name()::equalsIgnoreCase))
                .toList();
    }

    private List<Scenario> available() {
        if (gossip && random) {
            throw refused("--gossip and --random cannot be combined.");
        }
        if (random) {
            return List.of(RandomScenarios.all(err()));
        }
        return gossip ? GossipingFleet.all() : balancing;
    }

    private ParameterException refused(String name, String value, List<String> expected) {
        return refused(name + ": \"" + value + "\" (expected: one of " + expected + ")");
    }
}
