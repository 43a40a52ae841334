package io.rollcall.benchmarks;

import io.rollcall.benchmarks.bench.BenchCommand;
import io.rollcall.benchmarks.measure.MeasureCommand;
import io.rollcall.benchmarks.simulator.SimulateCommand;
import io.rollcall.benchmarks.soak.SoakCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of the benchmarks jar. */
@Command(
        name = "rollcall",
        description = "Runs Rollcall's benchmarks, simulations and soak test.",
        subcommands = {BenchCommand.class, SimulateCommand.class, SoakCommand.class, MeasureCommand.class},
        mixinStandardHelpOptions = true)
public final class Main {
    private Main() {}

    /** Runs the command in {@code args} and exits with its exit code, which is 0 if all targets are met. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main());
    }
}
