package io.rollcall.benchmarks.simulator.scenario;

import java.util.List;

/**
 * The immutable result of one scenario run.
 *
 * @param figures the measured metrics
 * @param curves the lines to plot; may be empty
 */
public record Report(List<Figure> figures, List<Curve> curves) {

    /** Makes defensive copies of the lists. */
    public Report {
        figures = List.copyOf(figures);
        curves = List.copyOf(curves);
    }

    /**
     * One line of a chart. Runs with other strategies add their lines to the same chart.
     *
     * @param chart the title of the chart, which must be the same in all runs
     * @param axis the label of the x axis, such as {@code seconds}
     * @param values the y values for x = 0, 1, 2 and so on
     */
    public record Curve(String chart, String axis, List<Double> values) {}

    /** Creates a report without curves. */
    public static Report of(List<Figure> figures) {
        return new Report(figures, List.of());
    }
}
