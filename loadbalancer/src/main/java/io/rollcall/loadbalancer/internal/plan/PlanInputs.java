package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The inputs from which a plan is compiled.
 *
 * @param snapshot the latest snapshot of the service
 * @param policy the policy of the service
 * @param all an unmodifiable list of all instances with their statistics, including ineligible instances
 * @param callers the instances of the calling service
 * @param index maps each instance id to its position in {@code all}. Any thread may build the map on first use.
 */
public record PlanInputs(
        ServiceSnapshot snapshot,
        ServicePolicy policy,
        List<TrackedCandidate> all,
        CallerFleet callers,
        AtomicReference<@Nullable Map<String, Integer>> index) {
    private static final int MAX_SMALL_SIZE = 100;

    /** The instances that belong to no lane (preview environment). */
    static final Subset COMMON = Subset.metadata(Metadata.LANE).absent();

    /**
     * Returns whether the service has few instances. The routing plan of such a service compiles so quickly that it can
     * be recompiled after every change.
     */
    public boolean isSmall() {
        return all.size() <= MAX_SMALL_SIZE;
    }

    public PlanInputs with(ServicePolicy other) {
        return new PlanInputs(snapshot, other, all, callers, index);
    }

    /** Returns a copy with {@code others}, which must contain the same instances in the same order. */
    public PlanInputs with(List<TrackedCandidate> others) {
        return new PlanInputs(snapshot, policy, others, callers, index);
    }

    public PlanInputs with(CallerFleet others) {
        return new PlanInputs(snapshot, policy, all, others, index);
    }

    /**
     * Returns a copy if {@code changed} is true, and this object otherwise. The balancer recompiles its routing plan
     * whenever it gets a different object.
     */
    public PlanInputs changedIf(boolean changed) {
        return changed ? with(all) : this;
    }

    /**
     * Returns the inputs for a newer snapshot. Existing candidates keep their statistics. The instances of the first
     * snapshot skip slow start, because no other instances could take their traffic.
     */
    public PlanInputs updatedBy(ServiceSnapshot newer, long now) {
        List<ServiceInstance> instances = newer.instances();
        if (instances.equals(snapshot.instances())) {
            return new PlanInputs(newer, policy, all, callers, index);
        }
        List<TrackedCandidate> updated = new ArrayList<>(instances.size());
        boolean sameOrder = instances.size() == all.size();
        int next = 0;
        for (ServiceInstance instance : instances) {
            // Instances usually keep their order. Use the index only if the next candidate is not the expected
            // instance.
            if (next >= all.size() || !all.get(next).isOf(instance)) {
                sameOrder = false;
                next = positions().getOrDefault(instance.id(), all.size());
            }
            TrackedCandidate before = next < all.size() ? all.get(next++) : null;
            updated.add(
                    before == null
                            ? TrackedCandidate.joining(instance, all.isEmpty(), now)
                            : before.updated(instance, now));
        }
        return new PlanInputs(newer, policy, updated, callers, sameOrder ? index : new AtomicReference<>());
    }

    /** Returns the candidate with the given instance id, or null if the instance has left. */
    public @Nullable TrackedCandidate find(String id) {
        Integer position = positions().get(id);
        return position == null ? null : all.get(position);
    }

    private Map<String, Integer> positions() {
        Map<String, Integer> known = index.get();
        if (known == null) {
            known = new HashMap<>();
            for (int i = 0; i < all.size(); i++) {
                known.put(all.get(i).instance().id(), i);
            }
            index.set(known);
        }
        return known;
    }

    /**
     * Returns whether {@code candidate} is still in use. An instance can leave or restart while a call to its old
     * candidate is running.
     */
    public boolean has(TrackedCandidate candidate) {
        TrackedCandidate now = find(candidate.instance().id());
        return now != null && now.stats() == candidate.stats();
    }

    /**
     * Returns the policy's routes. If lanes (preview environments) are enabled, two routes are added. A new first route
     * sends each request to the lane that the request asks for. A new last route sends all remaining requests to
     * instances that belong to no lane.
     */
    public List<Route> routes() {
        String header = policy.laneHeader();
        if (header == null) {
            return policy.routes();
        }
        List<Route> routes = new ArrayList<>();
        routes.add(Route.to(Subset.metadata(Metadata.LANE).sameAs(header)));
        policy.routes().forEach(route -> routes.add(route.withSubsets(subset -> subset.and(COMMON))));
        routes.add(Route.to(COMMON).strict());
        return routes;
    }

    /** Returns the names of all lanes that have an instance, even an unusable instance. */
    Set<String> lanes() {
        return policy.laneHeader() == null
                ? Set.of()
                : TrackedCandidate.byMetadata(Metadata.LANE, all).keySet();
    }

    /** Returns whether any instance is in adaptive slow start. */
    public boolean hasNewInstances() {
        return policy.slowStart().isAdaptive() && all.stream().anyMatch(TrackedCandidate::isNew);
    }
}
