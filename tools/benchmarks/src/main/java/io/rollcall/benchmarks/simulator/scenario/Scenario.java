package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import java.util.List;

/**
 * A simulation that runs once for each strategy. This record is thread-safe, because each run has its own cluster.
 *
 * @param name the id of the scenario, such as {@code H2}
 * @param title a short description
 * @param strategies the strategies to compare by default
 * @param listedStrategiesOnly whether the scenario supports only the listed strategies
 * @param script the code that runs the scenario
 */
public record Scenario(
        String name, String title, List<String> strategies, boolean listedStrategiesOnly, Script script) {
    /** The code that runs a scenario. */
    public interface Script {
        /** Runs the scenario and returns its metrics. The same seed always gives the same metrics. */
        Report simulate(String strategy, long seed);
    }

    /**
     * Creates a scenario that supports every real strategy. To support the oracle strategy too, include it in
     * {@code strategies}.
     */
    public Scenario(String name, String title, List<String> strategies, Script script) {
        this(name, title, strategies, false, script);
    }

    /** Returns whether this scenario supports {@code strategy}. */
    public boolean supports(String strategy) {
        return strategies.contains(strategy) || !listedStrategiesOnly && !strategy.equals(Cluster.ORACLE);
    }
}
