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
    private static final int LEFT_MARGIN = 60;
    private static final int RIGHT_MARGIN = 20;
    private static final int TOP_MARGIN = 72;
    private static final int BOTTOM_MARGIN = 44;
    private static final int Y_INTERVALS = 5;
    private static final int MAX_X_INTERVALS = 8;
    private static final int COLOURS = 6;
    private static final int LEGEND_GAP = 40;
    private static final double LETTER_WIDTH = 6.8;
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
    private final int maxX;
    private final double maxY;

    private LineChart(Collection<List<Double>> lines) {
        this.maxX = lines.stream().mapToInt(List::size).max().orElse(1) - 1;
        this.maxY = roundUp(lines.stream()
                .flatMap(List::stream)
                .mapToDouble(Double::doubleValue)
                .max()
                .orElse(1));
    }

    /**
     * Rounds up to the next value in the series 1, 2, 2.5, 5, 10, 20, 25 and so on. The series also continues below 1.
     */
    private static double roundUp(double value) {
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
    static String render(String title, String axis, Map<String, List<Double>> series) {
        return new LineChart(series.values()).drawChart(title, axis, series);
    }

    private String drawChart(String title, String axis, Map<String, List<Double>> series) {
        appendLine("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, HEIGHT);
        appendLine("<title>%s</title>", title);
        svg.append(STYLE);
        appendLine("<rect class=\"page\" width=\"%d\" height=\"%d\" rx=\"6\"/>", WIDTH, HEIGHT);
        drawText(LEFT_MARGIN, 26, "start", "text", title);
        for (int tick = 0; tick <= Y_INTERVALS; tick++) {
            double value = maxY * tick / Y_INTERVALS;
            appendLine(
                    "<line class=\"grid\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>",
                    x(0), y(value), x(maxX), y(value));
            drawText(LEFT_MARGIN - 8, y(value) + 4, "end", "soft", formatLabel(value));
        }
        long interval = (long) roundUp(Math.max(1, (double) maxX / MAX_X_INTERVALS));
        for (long step = 0; step <= maxX; step += interval) {
            drawText(x(step), HEIGHT - BOTTOM_MARGIN + 20, "middle", "soft", Long.toString(step));
        }
        drawText(WIDTH - RIGHT_MARGIN, HEIGHT - 8, "end", "soft", axis);
        double legendX = LEFT_MARGIN;
        int colour = 0;
        for (Map.Entry<String, List<Double>> line : series.entrySet()) {
            appendLine(
                    "<rect class=\"fill s%d\" x=\"%.1f\" y=\"40.0\" width=\"12\" height=\"12\" rx=\"2\"/>",
                    colour % COLOURS, legendX);
            drawText(legendX + 18, 51, "start", "text", line.getKey());
            appendLine(
                    "<polyline class=\"line s%d\" points=\"%s\"/>", colour++ % COLOURS, formatPoints(line.getValue()));
            legendX += LEGEND_GAP + LETTER_WIDTH * line.getKey().length();
        }
        return svg + "</svg>\n";
    }

    private void drawText(double x, double y, String anchor, String cssClass, String text) {
        appendLine(
                "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", cssClass, x, y, anchor, text);
    }

    private void appendLine(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private static String formatLabel(double value) {
        return new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
    }

    private String formatPoints(List<Double> values) {
        return IntStream.range(0, values.size())
                .mapToObj(i -> String.format(Locale.ROOT, "%.1f,%.1f", x(i), y(values.get(i))))
                .collect(Collectors.joining(" "));
    }

    private double x(double step) {
        return LEFT_MARGIN + step / Math.max(1, maxX) * (WIDTH - LEFT_MARGIN - RIGHT_MARGIN);
    }

    private double y(double value) {
        return HEIGHT - BOTTOM_MARGIN - value / maxY * (HEIGHT - TOP_MARGIN - BOTTOM_MARGIN);
    }
}
