package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.route.InternalRouting;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Logs the start and the end of each episode in which {@link Standbys} get excess calls. An episode ends after a minute
 * without such a call. Only actual picks count, because a plan also has pools that no request uses.
 *
 * <p><em>Concurrency:</em> used under the balancer's lock. The lines are written after that lock is released.
 */
public final class StandbyWarnings {
    private static final long QUIET_PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int NO_ROUTE = 0;

    /** The routes whose destination calls have left in this episode. A harmless spillover must not hide another. */
    private final Set<Integer> reportedRoutes = new HashSet<>();

    private long lastExcessNanos;

    public void tick(PlanInputs inputs, long now) {
        String service = inputs.snapshot().service();
        if (!reportedRoutes.isEmpty() && now - lastExcessNanos >= QUIET_PERIOD_NANOS) {
            reportedRoutes.clear();
            // If a whole pool is ejected, its calls fail over without being excess calls.
            boolean hasEjections = inputs.candidates().stream().anyMatch(TrackedCandidate::isEjected);
            String caveat = hasEjections ? " Calls may still fail over, because some instances are ejected." : "";
            inputs.callbacks().warn(service + ": standbys no longer get excess calls." + caveat);
        }
        for (TrackedCandidate candidate : inputs.candidates()) {
            PoolKey origin = candidate.stats().pollExcessOrigin();
            if (origin != null) {
                lastExcessNanos = now;
                if (reportedRoutes.add(origin.subset().contains(candidate.instance()) ? NO_ROUTE : origin.route())) {
                    inputs.callbacks().warn(service + ": " + describeStart(origin, candidate.instance()));
                }
            }
        }
    }

    private static String describeStart(PoolKey origin, ServiceInstance standby) {
        String text = "some instances fail or reject calls, so standbys get excess calls, such as " + standby.id();
        if (origin.subset().contains(standby)) {
            return text + " (" + (standby.zone() == null ? standby.authority() : "zone " + standby.zone())
                    + "), which is not preferred. Next: if it must get no calls, exclude it with require.";
        }
        return text + " (" + InternalRouting.mismatch(origin.subset(), standby) + ") instead of " + origin.subset()
                + ". Next: if it must not get these calls, make the route strict, without a fallback that includes it.";
    }
}
