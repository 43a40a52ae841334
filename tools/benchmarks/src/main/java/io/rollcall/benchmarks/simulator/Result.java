package io.rollcall.benchmarks.simulator;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import java.util.Locale;

/** A metric, with the scenario, seed and strategy that produced it. */
record Result(
        String scenario,
        long seed,
        String strategy,
        @JsonUnwrapped Figure figure) {
    private static final String FORMAT = "%-8s %-28s %-60s %12s  %-22s %s%n";

    static String header() {
        return String.format(Locale.ROOT, FORMAT, "scenario", "strategy", "metric", "value", "gate", "");
    }

    /** Formats this result as a table line. */
    @Override
    public String toString() {
        String gate = figure.gate() == null ? "" : figure.gate().toString();
        String verdict = "";
        if (!gate.isEmpty()) {
            verdict = figure.passes() ? "ok" : "MISSED";
        }
        String value = String.format(Locale.ROOT, "%.5g", figure.value());
        return String.format(Locale.ROOT, FORMAT, scenario, strategy, figure.metric(), value, gate, verdict);
    }
}
