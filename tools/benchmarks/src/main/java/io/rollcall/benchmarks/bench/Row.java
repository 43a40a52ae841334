package io.rollcall.benchmarks.bench;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One row of the benchmark results.
 *
 * @param name the name of the case
 * @param n the number of instances
 * @param nsPerOp the CPU time per operation in the fastest iteration, in nanoseconds
 * @param bytesPerOp the bytes allocated per operation
 * @param baseline the name of the baseline case, or null
 * @param ratio the time of this case divided by the time of the baseline, or null
 */
@JsonPropertyOrder({"name", "n", "nsPerOp", "bytesPerOp", "baseline", "ratio"})
record Row(
        String name,
        int n,
        double nsPerOp,
        double bytesPerOp,
        @Nullable String baseline,
        @Nullable Double ratio) {
    private static final String FORMAT = "%-36s %8s %12s %10s  %-30s %8s%n";

    static String header() {
        return String.format(Locale.ROOT, FORMAT, "name", "n", "ns/op", "B/op", "baseline", "ratio");
    }

    /** Formats this row as a table line. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                FORMAT,
                name,
                n,
                String.format(Locale.ROOT, "%.1f", nsPerOp),
                String.format(Locale.ROOT, "%.1f", bytesPerOp),
                baseline == null ? "" : baseline,
                ratio == null ? "" : String.format(Locale.ROOT, "%.2f×", ratio));
    }
}
