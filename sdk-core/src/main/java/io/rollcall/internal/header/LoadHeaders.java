package io.rollcall.internal.header;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.load.LoadMetrics;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.LoadReport;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parser for the load that an instance reports in its response headers. The parser reads the number of
 * {@linkplain RollcallHeaders#REQUESTS_IN_FLIGHT requests in flight} and ORCA (Open Request Cost Aggregation) metrics.
 * ORCA metrics may be in the TEXT, JSON or BIN format. For example:
 *
 * <pre>{@code
 * endpoint-load-metrics: TEXT application_utilization=0.62, rps_fractional=140, named_metrics.queue=3
 * }</pre>
 *
 * <p>Rollcall's balanced clients read these headers automatically. This class is stateless.
 *
 * @see <a href="https://github.com/envoyproxy/envoy/blob/main/source/common/orca/orca_parser.cc">Envoy's ORCA
 *     parser</a>
 */
public final class LoadHeaders {
    /** No real server handles more concurrent requests, so a larger value is ignored. */
    private static final int MAX_IN_FLIGHT = 1_000_000;

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,7}");

    /**
     * The response header in which gRPC servers report their load. The value is a Base64-encoded protobuf message
     * without a format prefix.
     */
    private static final String BINARY_METRICS_HEADER = "endpoint-load-metrics-bin";

    private LoadHeaders() {}

    /**
     * Parses the load headers of a response and reports the load to {@code selection}. Invalid values are ignored.
     *
     * @param headers returns the value of a response header, or null if it is absent
     */
    public static void report(Function<String, @Nullable String> headers, Selection selection) {
        parseInFlight(headers.apply(RollcallHeaders.REQUESTS_IN_FLIGHT)).ifPresent(selection::reportLoad);
        String metricsHeader = headers.apply(RollcallHeaders.LOAD_METRICS);
        String binaryHeader = headers.apply(BINARY_METRICS_HEADER);
        if (metricsHeader != null) {
            report(LoadMetrics.parse(metricsHeader), selection);
        } else if (binaryHeader != null) {
            report(LoadMetrics.parseBinary(binaryHeader), selection);
        }
    }

    /** Parses the number of requests in flight. Returns empty if the value is null or invalid. */
    static OptionalInt parseInFlight(@Nullable String value) {
        if (value == null || !DIGITS.matcher(value).matches()) {
            return OptionalInt.empty();
        }
        int inFlight = Integer.parseInt(value);
        return inFlight <= MAX_IN_FLIGHT ? OptionalInt.of(inFlight) : OptionalInt.empty();
    }

    private static void report(Map<String, Double> metrics, Selection selection) {
        if (!metrics.isEmpty()) {
            selection.reportLoad(new LoadReport(metrics));
        }
    }
}
