package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.ArrayList;
import java.util.List;

/**
 * M18: failing, slow and overloaded servers, and situations in which any reaction does harm. A response takes 23 ms on
 * average, with a p99 of 63 ms. The goals are gates for the default strategy; the other strategies are for comparison.
 */
public final class FaultMatrix {
    /** The default strategy with outlier detection disabled. */
    public static final String WITHOUT_SCORES = "without-scores";

    private FaultMatrix() {}

    /**
     * Plays all situations. Those about a particular strategy are only played with the default, and the oracle knows no
     * routes or weights.
     */
    public static Report play(String strategy, long seed) {
        boolean isDefault = strategy.equals(ServicePolicy.defaults().strategy().name());
        List<Figure> figures = new ArrayList<>();
        List<Report.Curve> curves = new ArrayList<>();
        for (Situation situation : Situations.all()) {
            boolean hasRules = situation.policy != null || situation.firstWeight != 100;
            if (isDefault || (situation.strategy == null && !(hasRules && strategy.equals(Cluster.ORACLE)))) {
                Play play = new Play(situation, strategy, seed);
                situation.goals.forEach((metric, goal) ->
                        figures.add(Figure.of(situation.name + ": " + metric.label, play.figure(metric))
                                .must(isDefault, goal)));
                if (situation.name.equals(Situations.CHARTED)) {
                    curves.add(
                            new Report.Curve("failed calls if 2 of 3 return 500", "seconds", play.failuresOverTime()));
                }
            }
        }
        return new Report(figures, curves);
    }
}
