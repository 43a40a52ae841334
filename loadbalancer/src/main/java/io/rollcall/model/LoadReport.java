package io.rollcall.model;

import java.util.Map;

/**
 * The load that an instance reports, in the Open Request Cost Aggregation (ORCA) format. The standard metrics are
 * {@code application_utilization}, {@code cpu_utilization}, {@code rps_fractional} (requests per second) and
 * {@code eps} (errors per second). Custom metrics have the prefix {@code named_metrics.}. This record is immutable and
 * thread-safe.
 *
 * @param metrics the metric values by name
 * @see <a href="https://github.com/grpc/proposal/blob/master/A51-custom-backend-metrics.md">gRPC A51</a>
 * @since 0.1
 */
@Experimental
public record LoadReport(Map<String, Double> metrics) {
    /** Creates a report with an unmodifiable copy of {@code metrics}. */
    public LoadReport {
        metrics = Map.copyOf(metrics);
    }

    /** Returns the value of {@code metric}, or 0 if the report does not contain it. */
    public double get(String metric) {
        return metrics.getOrDefault(metric, 0.0);
    }
}
