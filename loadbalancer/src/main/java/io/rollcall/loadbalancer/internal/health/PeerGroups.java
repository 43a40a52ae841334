package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.internal.plan.PlanInputs;
import io.rollcall.time.TimeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Decides which instances are compared with each other for health, overload and slow start. The shared instances form
 * one group, and so does each lane. A preview runs other code and gets other requests, so it says nothing about the
 * shared instances. The best instance of a group is never ejected for failed calls, so a broken lane keeps its calls.
 *
 * <p><em>Concurrency:</em> any thread may call {@link #of}. {@link #partition} runs under the balancer's lock.
 */
public final class PeerGroups {
    private final PeerGroup sharedGroup;
    private final Map<String, PeerGroup> lanes = new ConcurrentHashMap<>();
    private final Function<String, PeerGroup> laneFactory;

    /** A group and the inputs that have only its instances. */
    public record Members(PeerGroup group, PlanInputs inputs) {}

    /**
     * Creates the groups of one balancer.
     *
     * @param chooseCalled the flag that the balancer sets in {@code choose}. Such calls count for the shared instances.
     */
    public PeerGroups(EjectionEvents events, AtomicBoolean chooseCalled, TimeSource clock) {
        this.sharedGroup = new PeerGroup(events, chooseCalled, clock);
        this.laneFactory = lane -> new PeerGroup(events, new AtomicBoolean(), clock);
    }

    /** Returns the group of {@code candidate}. */
    public PeerGroup of(TrackedCandidate candidate, PlanInputs inputs) {
        String lane = inputs.laneOf(candidate);
        return lane == null ? sharedGroup : lanes.computeIfAbsent(lane, laneFactory);
    }

    /** Returns each group with its instances, and evicts the lanes that have no instance left. */
    public List<Members> partition(PlanInputs inputs) {
        if (inputs.policy().laneHeader() == null) {
            lanes.clear();
            return List.of(new Members(sharedGroup, inputs));
        }
        List<TrackedCandidate> sharedCandidates =
                new ArrayList<>(inputs.candidates().size());
        Map<String, List<TrackedCandidate>> candidatesByLane = new HashMap<>();
        for (TrackedCandidate candidate : inputs.candidates()) {
            String lane = inputs.laneOf(candidate);
            if (lane == null) {
                sharedCandidates.add(candidate);
            } else {
                candidatesByLane
                        .computeIfAbsent(lane, name -> new ArrayList<>())
                        .add(candidate);
            }
        }
        lanes.keySet().retainAll(candidatesByLane.keySet());
        List<Members> groups = new ArrayList<>();
        groups.add(new Members(sharedGroup, inputs.restrictTo(sharedCandidates)));
        candidatesByLane.forEach((lane, members) ->
                groups.add(new Members(lanes.computeIfAbsent(lane, laneFactory), inputs.restrictTo(members))));
        return groups;
    }
}
