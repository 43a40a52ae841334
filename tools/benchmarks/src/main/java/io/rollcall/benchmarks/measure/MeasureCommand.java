package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.ExperimentsCommand;
import io.rollcall.benchmarks.experiment.PeerExperiment;
import io.rollcall.benchmarks.overload.OverloadCommand;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code measure} command, which measures the end-to-end cost of the SDK. */
@Command(
        name = "measure",
        description = {
            "Measures the cost of the SDK and of the registry; exits with 1 if a result misses its limit.",
            "Experiments: clients, first-calls, load-balanced, calls, latency, propagation, heap, heartbeats, background,"
                    + " eureka-deltas, start, start-cloud, restart, failover, grpc."
        },
        subcommands = OverloadCommand.class,
        mixinStandardHelpOptions = true)
public final class MeasureCommand extends ExperimentsCommand {
    private static final Map<String, Experiment> EXPERIMENTS = new LinkedHashMap<>();

    static {
        EXPERIMENTS.put("clients", new ClientCosts(3));
        EXPERIMENTS.put("first-calls", new SpringClientCosts());
        EXPERIMENTS.put("load-balanced", new SpringClients());
        EXPERIMENTS.put("calls", new BalancedCalls(false).andThen(new LargeServices()));
        EXPERIMENTS.put("latency", new CallLatency());
        EXPERIMENTS.put("propagation", new Propagation());
        EXPERIMENTS.put("heap", new HeapPerInstance());
        EXPERIMENTS.put("heartbeats", new HeartbeatingFleet());
        EXPERIMENTS.put("background", new BackgroundWork(null));
        EXPERIMENTS.put("eureka-deltas", new EurekaDeltas(null));
        EXPERIMENTS.put("start", Start.ofRollcall());
        EXPERIMENTS.put("start-cloud", Start.comparedWithSpringCloud());
        EXPERIMENTS.put("restart", new Restart());
        EXPERIMENTS.put("failover", new Failover(null));
        ServiceLoader.load(PeerExperiment.class).forEach(experiment -> EXPERIMENTS.put(experiment.name(), experiment));
    }

    /** Creates the command with its defaults. */
    public MeasureCommand() {
        super(EXPERIMENTS);
    }

    @Option(names = "--quick", description = "Shorten the experiments clients and calls.")
    void setQuickRun(boolean quickRun) {
        if (quickRun) {
            EXPERIMENTS.put("clients", new ClientCosts(1));
            EXPERIMENTS.put("calls", new BalancedCalls(true));
        }
    }

    @Option(
            names = "--beside",
            paramLabel = "FOLDER",
            description = {
                "Another checkout to compare with in the background, eureka-deltas, start and failover experiments.",
                "To build that checkout, run these commands in it: ./rollcall --help; ./rollcall measure --help"
            })
    void setOtherCheckout(Path folder) {
        EXPERIMENTS.put("background", new BackgroundWork(folder.toAbsolutePath()));
        EXPERIMENTS.put("eureka-deltas", new EurekaDeltas(folder.toAbsolutePath()));
        EXPERIMENTS.put("failover", new Failover(folder.toAbsolutePath()));
        EXPERIMENTS.put("start", Start.comparedWith(folder.toAbsolutePath()));
    }
}
