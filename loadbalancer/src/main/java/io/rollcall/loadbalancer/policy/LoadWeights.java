package io.rollcall.loadbalancer.policy;

import io.rollcall.model.Experimental;
import io.rollcall.model.LoadReport;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Weights instances by the load that they {@linkplain io.rollcall.loadbalancer.Selection#reportLoad report}. If two
 * instances handle the same traffic, the one with the lower utilization gets more calls. Use this setting if instances
 * differ in size or speed by an unknown amount.
 *
 * <p>As in gRPC, the weight is {@code rps / (utilization + eps / rps)}, where rps is requests per second and eps is
 * errors per second. An instance's reports are ignored for the first 10 seconds. Each report expires after 3 minutes.
 * An instance without a report gets the median weight. If a report has no request rate, this client's own call rate is
 * used.
 *
 * <p>The load-based weight is multiplied by the instance's registered weight. Load-based weights work with every
 * strategy that supports slow start. This class is immutable and thread-safe.
 *
 * @see <a href="https://github.com/grpc/proposal/blob/master/A58-client-side-weighted-round-robin-lb-policy.md">gRPC
 *     A58</a>
 * @since 0.1
 */
@Experimental
public final class LoadWeights {
    /** The default metric. If a report lacks this metric, CPU utilization is used instead. */
    private static final String UTILIZATION = "application_utilization";

    private static final Pattern NAME = Pattern.compile("[\\w./:-]{1,200}");
    private static final LoadWeights DISABLED = new LoadWeights(null);

    private final @Nullable String metric;

    private LoadWeights(@Nullable String metric) {
        if (metric != null && !NAME.matcher(metric).matches()) {
            throw new IllegalArgumentException("metric: \"" + metric
                    + "\" (expected: 1 to 200 of A-Z a-z 0-9 _ . / : -," + " such as named_metrics.gpu_utilization)");
        }
        this.metric = metric;
    }

    /** Returns settings that ignore load reports. This is the default. */
    public static LoadWeights disabled() {
        return DISABLED;
    }

    /** Weights instances by application utilization, falling back to CPU utilization. */
    public static LoadWeights byUtilization() {
        return by(UTILIZATION);
    }

    /**
     * Weights instances by a custom metric, such as {@code named_metrics.kv_cache_usage_perc}. A value of 0 counts as
     * no report, so the metric must stay positive under light load. A queue's length does not work.
     *
     * @throws IllegalArgumentException if {@code metric} is not a valid metric name
     */
    public static LoadWeights by(String metric) {
        return new LoadWeights(Objects.requireNonNull(metric, "metric"));
    }

    /** Returns whether load-based weights are enabled. */
    public boolean isEnabled() {
        return metric != null;
    }

    /** Returns the utilization in {@code report}, or 0 if the report has none. */
    public double utilization(LoadReport report) {
        double value = metric == null ? 0 : report.get(metric);
        return value > 0 || !UTILIZATION.equals(metric) ? value : report.get("cpu_utilization");
    }

    /** Returns the name of the metric that holds the utilization, or null if load-based weights are disabled. */
    public @Nullable String metric() {
        return metric;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LoadWeights that && Objects.equals(metric, that.metric);
    }

    @Override
    public int hashCode() {
        return Objects.hash(metric);
    }

    @Override
    public String toString() {
        return metric == null ? "off" : "by " + metric;
    }
}
