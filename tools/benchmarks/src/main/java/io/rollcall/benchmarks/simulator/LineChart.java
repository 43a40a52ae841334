package io.rollcall.benchmarks.simulator;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Renders an SVG line chart that supports light and dark themes. The x values are 0, 1, 2 and so on. */
final class LineChart {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 340;
    private static final int LEFT = 60;
    private static final int RIGHT = 20;
    private static final int TOP = 72;
    private static final int BOTTOM = 44;
    private static final int Y_INTERVALS = 5;
    private static final int MAX_X_INTERVALS = 8;
    private static final int COLOURS = 6;
    private static final int LEGEND_GAP = 40;
    private static final double LETTER = 6.8;
    private static final String STYLE = """
            <style>
            svg{font:13px system-ui,sans-serif}
            .page{fill:#fff}.text{fill:#1f2937}.soft{fill:#6b7280}.grid{stroke:#e5e7eb}
            .s0{color:#2563eb}.s1{color:#d97706}.s2{color:#059669}.s3{color:#9333ea}.s4{color:#dc2626}.s5{color:#0891b2}
            .line{fill:none;stroke:currentColor;stroke-width:2;stroke-linejoin:round}.fill{fill:currentColor}
            @media(prefers-color-scheme:dark){
            .page{fill:#0d1117}.text{fill:#e5e7eb}.soft{fill:#9ca3af}.grid{stroke:#30363d}
            .s0{color:#60a5fa}.s1{color:#fbbf24}.s2{color:#34d399}.s3{color:#c084fc}.s4{color:#f87171}.s5{color:#22d3ee}}
            </style>
            """;

    private final StringBuilder svg = new StringBuilder();
    private final int steps;
    private final double top;

    private LineChart(Collection<List<Double>> lines) {
        this.steps = lines.stream().mapToInt(List::size).max().orElse(1) - 1;
        this.top = roundedUp(lines.stream()
                .flatMap(List::stream)
                .mapToDouble(Double::doubleValue)
                .max()
                .orElse(1));
    }

    /**
     * Rounds up to the next value in the series 1, 2, 2.5, 5, 10, 20, 25 and so on. The series also continues below 1.
     */
    private static double roundedUp(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(value)));
        return DoubleStream.of(1, 2, 2.5, 5)
                .map(step -> step * power)
                .filter(step -> step > 0 && step >= value)
                .findFirst()
                .orElse(value > 0 ? 10 * power : 1);
    }

    /**
     * Returns the chart as SVG.
     *
     * @param series the values of each series by name, in legend order. The map and its lists must not be empty.
     */
    static String of(String title, String axis, Map<String, List<Double>> series) {
        return new LineChart(series.values()).drawn(title, axis, series);
    }

    private String drawn(String title, String axis, Map<String, List<Double>> series) {
        add("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, HEIGHT);
        add("<title>%s</title>", title);
        svg.append(STYLE);
        add("<rect class=\"page\" width=\"%d\" height=\"%d\" rx=\"6\"/>", WIDTH, HEIGHT);
        text(LEFT, 26, "start", "text", title);
        for (int tick = 0; tick <= Y_INTERVALS; tick++) {
            double value = top * tick / Y_INTERVALS;
            add(
                    "<line class=\"grid\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>",
                    x(0), y(value), x(steps), y(value));
            text(LEFT - 8, y(value) + 4, "end", "soft", label(value));
        }
        long interval = (long) roundedUp(Math.max(1, (double) steps / MAX_X_INTERVALS));
        for (long step = 0; step <= steps; step += interval) {
            text(x(step), HEIGHT - BOTTOM + 20, "middle", "soft", Long.toString(step));
        }
        text(WIDTH - RIGHT, HEIGHT - 8, "end", "soft", axis);
        double at = LEFT;
        int colour = 0;
        for (Map.Entry<String, List<Double>> one : series.entrySet()) {
            add(
                    "<rect class=\"fill s%d\" x=\"%.1f\" y=\"40.0\" width=\"12\" height=\"12\" rx=\"2\"/>",
                    colour % COLOURS, at);
            text(at + 18, 51, "start", "text", one.getKey());
            add("<polyline class=\"line s%d\" points=\"%s\"/>", colour++ % COLOURS, points(one.getValue()));
            at += LEGEND_GAP + LETTER * one.getKey().length();
        }
        return svg + "</svg>\n";
    }

    private void text(double x, double y, String anchor, String look, String text) {
        add("<text class=\"%s\" x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", look, x, y, anchor, text);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private static String label(double value) {
        return new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
    }

    private String points(List<Double> values) {
        return IntStream.range(0, values.size())
                .mapToObj(i -> String.format(Locale.ROOT, "%.1f,%.1f", x(i), y(values.get(i))))
                .collect(Collectors.joining(" "));
    }

    private double x(double step) {
        return LEFT + step / Math.max(1, steps) * (WIDTH - LEFT - RIGHT);
    }

    private double y(double value) {
        return HEIGHT - BOTTOM - value / top * (HEIGHT - TOP - BOTTOM);
    }
}
