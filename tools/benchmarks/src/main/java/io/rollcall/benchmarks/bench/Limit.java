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
            new Limit("choose/round-robin", "baseline/array-counter", Gate.atMost(4.5)),
            new Limit("choose/least-request", "baseline/p2c", Gate.atMost(2)),
            new Limit("choose/maglev", "baseline/hash-table", Gate.atMost(5.5)),
            new Limit("choose/peak-ewma", "baseline/ewma", Gate.atMost(2)),
            new Limit("select/least-request", "baseline/ewma-call", Gate.atMost(2.3)),
            new Limit("peer/armeria/round-robin", "choose/round-robin", Gate.atLeast(0.35)),
            new Limit("peer/grpc/least-request", "choose/least-request", Gate.atLeast(0.85)),
            new Limit("peer/grpc/ring-hash", "choose/maglev", Gate.atLeast(3)),
            new Limit("peer/stork/power-of-two-choices-call", "select/least-request", Gate.atLeast(0.6)),
            new Limit("peer/spring/weighted", "choose/weighted-random", Gate.atLeast(300)),
            new Limit("peer/ribbon/zone-avoidance", "choose/route/zone", Gate.atLeast(400)),
            new Limit("peer/dubbo/random", "choose/weighted-random", Gate.atLeast(280)));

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
