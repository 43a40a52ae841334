package io.rollcall.benchmarks.simulator;

import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.benchmarks.simulator.scenario.Scenario;
import java.util.stream.Stream;

/** The result of running one scenario with one strategy. */
record ScenarioResult(Scenario scenario, String strategy, long seed, Report report) {

    static ScenarioResult run(Scenario scenario, String strategy, long seed) {
        return new ScenarioResult(scenario, strategy, seed, scenario.script().simulate(strategy, seed));
    }

    /** Returns one result row for each metric. */
    Stream<Result> results() {
        return report.figures().stream().map(figure -> new Result(scenario.name(), seed, strategy, figure));
    }
}
