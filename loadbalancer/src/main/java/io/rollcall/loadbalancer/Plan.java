package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot and a policy compiled for picking. Immutable: a pick reads one reference, and then nothing that changes
 * except the statistics.
 */
final class Plan {
    private static final int SAMPLING = 32;

    private final PlanInputs inputs;
    private final RouteChoice[] routes;
    private final List<Pool> rest;
    private final @Nullable Pool first;
    private final Strategy strategy;
    private final boolean timed;
    private final boolean avoidsSlowInstances;
    private final boolean hasNewInstances;
    private final boolean hasSuspects;
    private final Set<String> lanes;
    private final @Nullable RuntimeException failure;

    /**
     * @param rest the pools for requests without a matching route: the first one for picks, all for retries
     * @param failure why the strategy could not be compiled, or null if it could
     * @param hasNewInstances whether an instance has not earned its share yet
     */
    Plan(
            PlanInputs inputs,
            List<? extends RouteChoice> routes,
            List<Pool> rest,
            @Nullable RuntimeException failure,
            boolean hasNewInstances,
            boolean hasSuspects) {
        this.inputs = inputs;
        this.routes = routes.toArray(RouteChoice[]::new);
        this.rest = List.copyOf(rest);
        this.first = rest.isEmpty() ? null : rest.get(0);
        this.strategy = inputs.policy().strategy();
        this.hasNewInstances = hasNewInstances;
        this.hasSuspects = hasSuspects;
        this.avoidsSlowInstances = avoidsSlowInstances(inputs.policy());
        this.timed = strategy.timed() || hasNewInstances || avoidsSlowInstances;
        this.lanes = inputs.lanes();
        this.failure = failure;
    }

    /** The same choices for inputs that hardly differ. */
    Plan with(PlanInputs newer) {
        return new Plan(newer, List.of(routes), rest, failure, hasNewInstances, hasSuspects);
    }

    /** The route for {@code request}, or null if no route matches. */
    @Nullable
    CompiledRoute routeFor(RequestContext request) {
        for (RouteChoice choice : routes) {
            CompiledRoute route = choice.routeFor(request);
            if (route != null) {
                return route;
            }
        }
        return null;
    }

    /**
     * The pool for {@code request}, or null if no instance is eligible.
     *
     * @param takesTurn as for {@link RouteTarget#poolFor}
     */
    @Nullable
    Pool poolFor(RequestContext request, boolean takesTurn) {
        CompiledRoute route = routeFor(request);
        return route == null ? first : route.target().poolFor(request, takesTurn);
    }

    /** The candidate for {@code request}, or null if no instance is eligible. */
    @Nullable
    TrackedCandidate pick(RequestContext request) {
        Pool pool = poolFor(request, true);
        return pool == null ? null : pool.pick(request);
    }

    /**
     * The pools in which a retry looks for an untried instance, in order: first the pool of the previous attempt, then
     * the route's fallbacks. A pool may be listed twice.
     *
     * @param destination the key of the previous attempt's pool
     */
    List<Pool> poolsForRetry(RequestContext request, PoolKey destination) {
        List<Pool> pools = new ArrayList<>();
        for (RouteChoice choice : routes) {
            CompiledRoute route = choice.routeFor(request);
            if (route != null) {
                route.addPoolsForRetry(destination, pools);
                if (route.route().isStrict()) {
                    return pools;
                }
            }
        }
        pools.addAll(rest);
        return pools;
    }

    /** The lane that {@code request} names, or null. */
    @Nullable
    String laneOf(RequestContext request) {
        String header = inputs.policy().laneHeader();
        return header == null ? null : request.attribute(header);
    }

    /** Whether the service has instances in {@code lane}, whether or not they can be used. */
    boolean hasLane(String lane) {
        return lanes.contains(lane);
    }

    /** Why the strategy could not be compiled and candidates are picked at random, or null if it could. */
    @Nullable
    RuntimeException failure() {
        return failure;
    }

    /** Why another strategy picks than the policy's, or null if that one does. */
    @Nullable
    String strategyFailure() {
        return failure == null ? strategy.failure() : "failed to compile: " + failure + "; picked at random instead";
    }

    PlanInputs inputs() {
        return inputs;
    }

    ServiceSnapshot snapshot() {
        return inputs.snapshot();
    }

    ServicePolicy policy() {
        return inputs.policy();
    }

    Strategy strategy() {
        return strategy;
    }

    /** When failing instances are ejected. */
    OutlierDetection detection() {
        return inputs.policy().outlierDetection();
    }

    /** Returns whether a call is timed. If only {@link Backpressure} needs latencies, a sample is enough. */
    boolean times(TrackedCandidate picked) {
        return timed || (detection().isOn() && (hasSuspects || picked.stats().ended() % SAMPLING == 0));
    }

    boolean avoidsSlowInstances() {
        return avoidsSlowInstances;
    }

    static boolean avoidsSlowInstances(ServicePolicy policy) {
        OutlierDetection detection = policy.outlierDetection();
        return detection.isOn() && detection.slowness() && policy.strategy().balancesLoad();
    }

    /** Returns the key that a hashing strategy uses for {@code request}, or null. */
    @Nullable
    String keyOf(RequestContext request) {
        return CandidateList.key(policy().hashKey(), request);
    }

    /** Whether an instance has not earned its share yet. */
    boolean hasNewInstances() {
        return hasNewInstances;
    }
}
