package io.rollcall.benchmarks.bench;

import io.rollcall.benchmarks.experiment.Gate;
import java.util.List;
import java.util.Locale;

/**
 * The allowed ratio of a case to a baseline, with 100 instances. Ratios of a few nanoseconds differ between processors,
 * so each limit lets Rollcall take about twice the time that docs/project/performance.md shows. Allocation has no such
 * noise, so a {@code choose} case with a limit must also allocate nothing.
 */
record Limit(String name, String baseline, Gate gate) {
    /** Less than the smallest object. JMH itself allocates a fraction of a byte per operation. */
    private static final double MAX_CHOOSE_BYTES = 8;

    static final List<Limit> ALL = List.of(
            atMost(4.5, "choose/round-robin", "baseline/array-counter"),
            atMost(2, "choose/least-request", "baseline/p2c"),
            atMost(5.5, "choose/maglev", "baseline/hash-table"),
            atMost(2, "choose/peak-ewma", "baseline/ewma"),
            atMost(2.3, "select/least-request", "baseline/ewma-call"),
            atLeast(0.35, "peer/armeria/round-robin", "choose/round-robin"),
            atLeast(0.85, "peer/grpc/least-request", "choose/least-request"),
            atLeast(3, "peer/grpc/ring-hash", "choose/maglev"),
            atLeast(0.6, "peer/stork/power-of-two-choices-call", "select/least-request"),
            atLeast(300, "peer/spring/weighted", "choose/weighted-random"),
            atLeast(400, "peer/ribbon/zone-avoidance", "choose/route/zone"),
            atLeast(280, "peer/dubbo/random", "choose/weighted-random"));

    private static Limit atMost(double maxRatio, String name, String baseline) {
        return new Limit(name, baseline, Gate.atMost(maxRatio));
    }

    private static Limit atLeast(double minRatio, String name, String baseline) {
        return new Limit(name, baseline, Gate.atLeast(minRatio));
    }

    /** Returns a message for each row that misses its limit. */
    static List<String> findViolations(List<Row> rows) {
        return rows.stream()
                .flatMap(row -> ALL.stream().filter(limit -> limit.rejects(row)).map(limit -> limit.describeMiss(row)))
                .toList();
    }

    private boolean rejects(Row row) {
        Double ratio = row.ratio();
        boolean applies =
                row.n() == Case.DEFAULT_INSTANCES && name.equals(row.name()) && baseline.equals(row.baseline());
        return applies && ratio != null && (!gate.contains(ratio) || allocatesInChoose(row));
    }

    private static boolean allocatesInChoose(Row row) {
        return row.name().startsWith("choose/") && row.bytesPerOp() > MAX_CHOOSE_BYTES;
    }

    private String describeMiss(Row row) {
        if (allocatesInChoose(row)) {
            return String.format(Locale.ROOT, "MISSED %s: %.0f B/op (expected: 0)", name, row.bytesPerOp());
        }
        return String.format(Locale.ROOT, "MISSED %s: %.2f times %s (expected: %s)", name, row.ratio(), baseline, gate);
    }
}
