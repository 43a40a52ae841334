package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.ExperimentsCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;

/** The {@code overload} command, which measures calls to overloaded, cold and slow instances. */
@Command(
        name = "overload",
        description = {
            "Compares Rollcall with other load balancers on overloaded, cold and slow instances.",
            "Exits with 1 if a target is missed. Experiments: refusals, full, cold, zones."
        },
        mixinStandardHelpOptions = true)
public final class OverloadCommand extends ExperimentsCommand {
    private static final Map<String, Experiment> EXPERIMENTS = new LinkedHashMap<>();

    static {
        EXPERIMENTS.put("refusals", new Refusals());
        EXPERIMENTS.put("full", new FullFleet());
        EXPERIMENTS.put("cold", new ColdInstance());
        EXPERIMENTS.put("zones", new LostZone());
    }

    /** Creates the command with its defaults. */
    public OverloadCommand() {
        super(EXPERIMENTS);
    }
}
