package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.ReportedLoad;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.policy.LoadWeights;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Scales each instance's weight by its reported capacity once per second, under the balancer's lock. */
public final class ReportedLoads {
    private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();
    /**
     * An instance's reported capacity is capped at this multiple of the median capacity. The cap limits the damage of a
     * false report. With five instances, an instance that exaggerates still receives less than 40% of the calls.
     */
    private static final double MAX_RATIO = 2.5;

    private static final double MIN_RATIO = 0.1;
    /**
     * A traffic share is updated only if it changes by more than this fraction, because every update recompiles the
     * routing plan.
     */
    private static final double MIN_RELATIVE_CHANGE = 0.05;

    private long lastAdjustmentNanos;
    private boolean applied;

    public ReportedLoads(long now) {
        this.lastAdjustmentNanos = now;
    }

    public void tick(List<TrackedCandidate> candidates, LoadWeights weights, long now) {
        if ((!applied && !weights.isEnabled()) || now - lastAdjustmentNanos < PERIOD_NANOS) {
            return;
        }
        lastAdjustmentNanos = now;
        applied = weights.isEnabled();
        double[] capacities = new double[candidates.size()];
        for (int i = 0; i < capacities.length; i++) {
            capacities[i] = candidates.get(i).stats().reportedLoad().capacity(weights, now);
        }
        double[] reportedCapacities = Arrays.stream(capacities)
                .filter(capacity -> capacity > 0)
                .sorted()
                .toArray();
        double median = reportedCapacities.length < 2 ? 0 : reportedCapacities[(reportedCapacities.length - 1) / 2];
        double maxCapacity = median;
        for (int i = 0; i < capacities.length; i++) {
            capacities[i] = capacities[i] == 0
                    ? median
                    : Math.min(median * MAX_RATIO, Math.max(median * MIN_RATIO, capacities[i]));
            maxCapacity = Math.max(maxCapacity, capacities[i]);
        }
        for (int i = 0; i < capacities.length; i++) {
            ReportedLoad load = candidates.get(i).stats().reportedLoad();
            double share = median == 0 ? 1 : capacities[i] / maxCapacity;
            if (share == 1 || Math.abs(share - load.share()) > MIN_RELATIVE_CHANGE * load.share()) {
                load.setShare(share);
            }
        }
    }
}
