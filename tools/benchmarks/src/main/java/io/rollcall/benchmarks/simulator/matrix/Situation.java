package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One row of the fault matrix. A situation defines the servers, the callers, the targets, and a fault that starts after
 * a healthy period.
 */
final class Situation {
    /** The measured quantities. Latencies only include successful calls. */
    enum Metric {
        FAILED("failed %"),
        MEAN("mean ms"),
        P99("p99 ms"),
        /**
         * The percentage of attempts that go to the first server. If the situation uses zones, this metric counts the
         * attempts that leave the caller's zone instead. If the situation uses hash keys, the metric counts the
         * attempts that do not go to the server that owns the key.
         */
        SHARE("share %");

        final String label;

        Metric(String label) {
            this.label = label;
        }
    }

    final String name;
    final int servers;
    /** The calls per second of each caller. */
    final double rate;

    final Fault fault;
    final Map<Metric, Gate> goals = new EnumMap<>(Metric.class);
    int callers;
    /** The number of requests that a server processes concurrently, or 0 for no limit. */
    int workers;
    /** The queue length at which a server responds with 503. */
    int maxQueue = Integer.MAX_VALUE;
    /** The measurement window, in seconds since the fault started. */
    double startSeconds;

    double endSeconds = 300;
    /** The median service time of a request. */
    double workSeconds = 0.02;
    /**
     * The fraction of calls that go to a second URL path. These calls take {@link #otherPathFactor} times as long as
     * other calls.
     */
    double otherPathShare;

    double otherPathFactor = 1;
    boolean measuresOtherPath = true;
    /** Whether 20 calls to the second path arrive together every 10 seconds. */
    boolean bursts;
    /** The number of servers that restart, at a rate of one per minute. */
    int restarts;

    int keys;
    int streams;
    boolean idempotent;
    boolean oneAtATime;
    boolean zones;
    int firstWeight = 100;
    /** The strategy, if this situation tests a specific strategy. */
    @Nullable
    String strategy;
    /** Changes the policy of the caller with the given index. */
    @Nullable
    ObjIntConsumer<ServicePolicy.Builder> policy;

    /** Creates a situation. If the call rate is low, the situation uses more callers to reduce random variation. */
    Situation(String name, int servers, double rate, Fault fault) {
        this.name = String.format(Locale.ROOT, "%s (%d, %.0f/s)", name, servers, rate);
        this.servers = servers;
        this.rate = rate;
        this.fault = fault;
        this.callers = callersFor(rate);
    }

    private static int callersFor(double rate) {
        if (rate <= 3) {
            return 20;
        }
        return rate <= 30 ? 4 : 1;
    }

    Situation with(Consumer<Situation> customizer) {
        customizer.accept(this);
        return this;
    }

    /** Limits the workers of each server, so that requests queue. */
    Situation queues(int callerCount, int workerCount) {
        callers = callerCount;
        workers = workerCount;
        endSeconds = 120;
        return this;
    }

    Situation paths(double share, double factor) {
        otherPathShare = share;
        otherPathFactor = factor;
        return this;
    }

    /** Sends the given fraction of calls to a second path, and excludes those calls from the results. */
    Situation unmeasuredPath(double share) {
        measuresOtherPath = false;
        return paths(share, 1);
    }

    Situation between(double start, double end) {
        startSeconds = start;
        endSeconds = end;
        return this;
    }

    Situation policy(ObjIntConsumer<ServicePolicy.Builder> customizer) {
        policy = customizer;
        return this;
    }

    Situation strategy(String strategyName) {
        strategy = strategyName;
        keys = strategyName.equals("ring-hash") ? 5_000 : 0;
        return this;
    }

    /** Makes the callers send GET instead of POST requests, so that failed calls are retried. */
    Situation withGetRequests() {
        idempotent = true;
        return this;
    }

    Situation expectFailures(double maxPercent) {
        return with(situation -> goals.put(Metric.FAILED, Gate.atMost(maxPercent)));
    }

    Situation expectMean(double maxMillis) {
        return with(situation -> goals.put(Metric.MEAN, Gate.atMost(maxMillis)));
    }

    Situation expectP99(double maxMillis) {
        return with(situation -> goals.put(Metric.P99, Gate.atMost(maxMillis)));
    }

    Situation expectShare(double minPercent, double maxPercent) {
        return with(situation -> goals.put(Metric.SHARE, Gate.between(minPercent, maxPercent)));
    }
}
