package io.rollcall.benchmarks.simulator;

import io.rollcall.benchmarks.simulator.matrix.FaultMatrix;
import io.rollcall.benchmarks.simulator.scenario.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes the charts of a simulation run. Each chart has one line per strategy. */
final class Plots {

    private Plots() {}

    private record Axes(String title, String xLabel) {}

    /**
     * Writes each chart to a file in {@code folder}, and returns the files. Creates the directory if necessary.
     *
     * @throws IOException if a file cannot be written
     */
    static List<Path> write(List<ScenarioResult> runs, Path folder) throws IOException {
        Map<Axes, Map<String, List<Double>>> charts = new LinkedHashMap<>();
        for (ScenarioResult run : runs) {
            for (Report.Curve curve : run.report().curves()) {
                charts.computeIfAbsent(
                                new Axes(run.scenario().name() + ": " + curve.chart(), curve.axis()),
                                axes -> new LinkedHashMap<>())
                        .put(run.strategy(), curve.values());
            }
        }
        Files.createDirectories(folder);
        List<Path> files = new ArrayList<>();
        for (Map.Entry<Axes, Map<String, List<Double>>> chart : charts.entrySet()) {
            String title = chart.getKey().title;
            String name = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-") + ".svg";
            files.add(Files.writeString(
                    folder.resolve(name), LineChart.render(title, chart.getKey().xLabel, chart.getValue())));
            List<Double> withDetection = chart.getValue().get("least-request");
            List<Double> withoutDetection = chart.getValue().get(FaultMatrix.WITHOUT_SCORES);
            if (title.endsWith(FaultMatrix.CHART_TITLE) && withDetection != null && withoutDetection != null) {
                files.add(Files.writeString(
                        folder.resolve("outlier-detection.svg"), drawReadmeChart(withDetection, withoutDetection)));
            }
        }
        return files;
    }

    private static String drawReadmeChart(List<Double> withDetection, List<Double> withoutDetection) {
        Map<String, List<Double>> lines = new LinkedHashMap<>();
        lines.put("with outlier detection (Rollcall's default)", withDetection);
        lines.put("without outlier detection", withoutDetection);
        lines.replaceAll(
                (label, shares) -> shares.stream().map(share -> 100 * share).toList());
        return LineChart.render(
                "Failed calls in %, while 2 of 3 instances return errors (simulation)",
                "seconds since the errors started", lines);
    }
}
