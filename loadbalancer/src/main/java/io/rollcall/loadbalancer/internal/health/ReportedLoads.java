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
    private static final double STEP = 0.05;

    private long adjustedAt;
    private boolean applied;

    public ReportedLoads(long now) {
        this.adjustedAt = now;
    }

    public void tick(List<TrackedCandidate> all, LoadWeights weights, long now) {
        if ((!applied && !weights.isEnabled()) || now - adjustedAt < PERIOD_NANOS) {
            return;
        }
        adjustedAt = now;
        applied = weights.isEnabled();
        double[] capacities = new double[all.size()];
        for (int i = 0; i < capacities.length; i++) {
            capacities[i] = all.get(i).stats().reportedLoad().capacity(weights, now);
        }
        double[] known = Arrays.stream(capacities)
                .filter(capacity -> capacity > 0)
                .sorted()
                .toArray();
        double ordinary = known.length < 2 ? 0 : known[(known.length - 1) / 2];
        double greatest = ordinary;
        for (int i = 0; i < capacities.length; i++) {
            capacities[i] = capacities[i] == 0
                    ? ordinary
                    : Math.min(ordinary * MAX_RATIO, Math.max(ordinary * MIN_RATIO, capacities[i]));
            greatest = Math.max(greatest, capacities[i]);
        }
        for (int i = 0; i < capacities.length; i++) {
            ReportedLoad load = all.get(i).stats().reportedLoad();
            double share = ordinary == 0 ? 1 : capacities[i] / greatest;
            if (share == 1 || Math.abs(share - load.share()) > STEP * load.share()) {
                load.share(share);
            }
        }
    }
}
