package io.rollcall.loadbalancer.internal.candidate;

import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.model.LoadReport;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest load report of one instance and the resulting weight factor.
 *
 * <p><em>Concurrency:</em> any thread may submit a report. The other methods run under the balancer's lock. A reader
 * may see fields from two different reports, which has no lasting effect.
 */
public final class ReportedLoad {
    /** After an instance's first report, its reports are ignored for this long, because early values are unreliable. */
    private static final long BLACKOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private static final double RATE_SECONDS = 4;
    private static final long EXPIRY_NANOS = Duration.ofMinutes(3).toNanos();

    private volatile @Nullable LoadReport lastReport;
    private volatile long lastReportNanos;
    private volatile long firstReportNanos;
    private volatile double share = 1;
    private long previousCompletedCalls;
    private double callsPerSecond;

    public void recordReport(LoadReport report, long now) {
        if (lastReport == null || now - lastReportNanos > EXPIRY_NANOS) {
            firstReportNanos = now;
        }
        lastReportNanos = now;
        lastReport = report;
    }

    /**
     * Updates the rate at which this client calls the instance. The rate is a moving average, because the utilization
     * that instances report is also a moving average. If only one of the two values were averaged, the traffic shares
     * would oscillate.
     *
     * @param completedCalls the total number of completed calls, modulo 2^32
     * @return the number of completed calls per second
     */
    public double updateCallRate(long completedCalls, double seconds) {
        double latestRate = ((completedCalls - previousCompletedCalls) & 0xffff_ffffL) / seconds;
        callsPerSecond += (latestRate - callsPerSecond) * Math.min(1, seconds / RATE_SECONDS);
        previousCompletedCalls = completedCalls;
        return callsPerSecond;
    }

    /** Returns the estimated capacity of the instance in calls per second, or 0 if it is unknown. */
    public double capacity(LoadWeights weights, long now) {
        LoadReport report = lastReport;
        if (report == null || now - firstReportNanos < BLACKOUT_NANOS || now - lastReportNanos > EXPIRY_NANOS) {
            return 0;
        }
        double utilization = weights.utilization(report);
        double reportedRate = report.get("rps_fractional");
        double errorRate = reportedRate > 0 ? report.get("eps") / reportedRate : 0;
        double capacity = (reportedRate > 0 ? reportedRate : callsPerSecond) / (utilization + errorRate);
        return utilization > 0 && capacity > 0 && capacity < Double.POSITIVE_INFINITY ? capacity : 0;
    }

    public double share() {
        return share;
    }

    public void setShare(double share) {
        this.share = share;
    }
}
