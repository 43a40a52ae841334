package io.rollcall.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Builds the load report that a server sends to its callers, once per second.
 *
 * <p>Utilization is the average fraction of the concurrency limit that was in use. Callers divide the request rate by
 * the utilization to estimate the server's capacity, as in gRPC's proposal A58. The report omits the utilization until
 * the first overload, because the limit is unknown before then.
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
final class ServedLoad {
    @GuardedBy("this")
    private double windowStart;

    @GuardedBy("this")
    private double busySeconds;

    @GuardedBy("this")
    private int requests;

    @GuardedBy("this")
    private int errors;

    @GuardedBy("this")
    private @Nullable String report;

    /** Records a completed request that took {@code latency} seconds. */
    synchronized void recordRequest(double latency, boolean failed) {
        busySeconds += latency;
        requests++;
        errors += failed ? 1 : 0;
    }

    /**
     * Returns the report for the last full second, or null during the first second. {@code limit} is 0 if the limit is
     * unknown.
     */
    synchronized @Nullable String report(double now, int limit) {
        double seconds = now - windowStart;
        if (seconds >= 1) {
            report = "TEXT rps_fractional=" + roundToThousandths(requests / seconds)
                    + (limit == 0
                            ? ""
                            : ", application_utilization=" + roundToThousandths(busySeconds / seconds / limit))
                    + ", eps=" + roundToThousandths(errors / seconds);
            windowStart = now;
            busySeconds = 0;
            requests = 0;
            errors = 0;
        }
        return report;
    }

    private static double roundToThousandths(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
