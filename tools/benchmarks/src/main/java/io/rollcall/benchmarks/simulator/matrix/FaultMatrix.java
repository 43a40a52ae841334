package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.ArrayList;
import java.util.List;

/**
 * Scenario M18, which tests failing, slow and overloaded servers. The scenario also includes situations in which the
 * load balancer should not react. Responses take 23 ms on average, with a p99 of 63 ms. Only the default strategy must
 * meet the targets.
 */
public final class FaultMatrix {
    /** The default strategy with outlier detection disabled. */
    public static final String WITHOUT_SCORES = "without-scores";

    /** The title of the chart of failed calls over time. */
    public static final String CHART_TITLE = "failed calls if 2 of 3 return 500";

    private FaultMatrix() {}

    /**
     * Runs all situations that apply to {@code strategy}. Situations that set their own strategy run only if
     * {@code strategy} is the default strategy. The oracle strategy skips situations with routes or weights.
     */
    public static Report simulate(String strategy, long seed) {
        boolean isDefault = strategy.equals(ServicePolicy.defaults().strategy().name());
        List<Figure> figures = new ArrayList<>();
        List<Report.Curve> curves = new ArrayList<>();
        for (Situation situation : Situations.all()) {
            boolean hasRules = situation.policy != null || situation.firstWeight != 100;
            if (isDefault || (situation.strategy == null && !(hasRules && strategy.equals(Cluster.ORACLE)))) {
                Play play = new Play(situation, strategy, seed);
                situation.goals.forEach((metric, goal) ->
                        figures.add(Figure.of(situation.name + ": " + metric.label, play.figure(metric))
                                .withGate(isDefault, goal)));
                if (situation.name.equals(Situations.CHARTED_NAME)) {
                    curves.add(new Report.Curve(CHART_TITLE, "seconds", play.failuresOverTime()));
                }
            }
        }
        return new Report(figures, curves);
    }
}
