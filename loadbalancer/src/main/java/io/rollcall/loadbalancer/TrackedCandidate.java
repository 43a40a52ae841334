package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.CandidateStats.Ejection;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An instance of one snapshot, with the statistics that outlive it and its share as it was when the plan was compiled.
 *
 * @param mark of the pool that it is in; null outside of pools
 */
record TrackedCandidate(
        ServiceInstance instance,
        CandidateStats stats,
        double share,
        @Nullable Mark mark) implements Candidate {

    @SuppressWarnings("ReferenceEquality") // most are the same object, whose id need not be read
    boolean isOf(ServiceInstance other) {
        return instance == other || instance.id().equals(other.id());
    }

    /** Those that have the metadata entry {@code key}, by its value. */
    static Map<String, List<TrackedCandidate>> byMetadata(String key, List<TrackedCandidate> all) {
        Map<String, List<TrackedCandidate>> byValue = new HashMap<>();
        for (TrackedCandidate candidate : all) {
            String value = candidate.instance.metadata(key);
            if (value != null) {
                byValue.computeIfAbsent(value, same -> new ArrayList<>()).add(candidate);
            }
        }
        return byValue;
    }

    /** All candidates with their current share; the same list if none has changed. */
    static List<TrackedCandidate> at(List<TrackedCandidate> all, SlowStart slowStart, long now) {
        for (TrackedCandidate candidate : all) {
            if (candidate.isStale(slowStart, now)) {
                return all.stream().map(c -> c.at(slowStart, now)).toList();
            }
        }
        return all;
    }

    /** Whether the only change is that some take no more calls; these are known to leave then. */
    static boolean onlyLeave(List<TrackedCandidate> before, List<TrackedCandidate> after) {
        int next = 0;
        for (TrackedCandidate old : before) {
            boolean stays = next < after.size() && after.get(next).stats == old.stats;
            TrackedCandidate now = stays ? after.get(next++) : null;
            if (now == null || (now != old && !now.takesTraffic())) {
                old.stats.leaving(true);
            } else if (now != old) {
                return false;
            }
        }
        return next == after.size();
    }

    /** Those that fulfil the condition. Do not modify the list; it is the same one if all do. */
    static List<TrackedCandidate> filter(List<TrackedCandidate> all, Predicate<TrackedCandidate> condition) {
        List<TrackedCandidate> some = all.stream().filter(condition).toList();
        return some.size() == all.size() ? all : some;
    }

    /** @param isFirst whether it gets its full share at once */
    static TrackedCandidate joining(ServiceInstance instance, boolean isFirst, long now) {
        TrackedCandidate candidate = new TrackedCandidate(instance, new CandidateStats(), 1, null);
        if (!isFirst) {
            candidate.stats.ramp(now);
        }
        return candidate;
    }

    /** The statistics continue if this is the same process at the same address; its metadata may have changed. */
    TrackedCandidate updated(ServiceInstance newer, long now) {
        if (instance.equals(newer)) {
            return this;
        }
        boolean same = instance.generation() == newer.generation()
                && instance.port() == newer.port()
                && instance.host().equals(newer.host());
        if (!same) {
            return joining(newer, false, now);
        }
        TrackedCandidate updated = new TrackedCandidate(newer, stats, share, null);
        if (updated.takesTraffic() && !takesTraffic()) {
            stats.ramp(now);
        }
        return updated;
    }

    private TrackedCandidate at(SlowStart slowStart, long now) {
        double current = stats.share(slowStart, now);
        return current == share ? this : new TrackedCandidate(instance, stats, current, null);
    }

    TrackedCandidate marked(Mark by) {
        return new TrackedCandidate(instance, stats, share, by);
    }

    /** Whether its share has changed since this was made. */
    boolean isStale(SlowStart slowStart, long now) {
        return stats.share(slowStart, now) != share;
    }

    /** Whether the instance itself accepts traffic. */
    boolean takesTraffic() {
        return instance.status() == InstanceStatus.UP && instance.weight() > 0;
    }

    /** Whether the instance takes traffic, but has not earned its share yet. */
    boolean isNew() {
        return takesTraffic() && !stats.earned().isComplete();
    }

    /** Whether the instance is draining, but could still take calls. */
    boolean isDraining() {
        return instance.status() == InstanceStatus.DRAINING && instance.weight() > 0;
    }

    /** The same, with {@code greatest} as the full share; with 0, every share is full. */
    TrackedCandidate relativeTo(double greatest) {
        return new TrackedCandidate(instance, stats, greatest == 0 ? 1 : share / greatest, mark);
    }

    /** Whether its health score lowers its share. */
    boolean isSuspect() {
        return stats.health().halvings > 0;
    }

    boolean isEjected() {
        return stats.ejection() != null;
    }

    /** Whether it is ejected because no connection can be made to it. */
    boolean isUnreachable() {
        Ejection ejection = stats.ejection();
        return ejection != null && ejection.cause() == Ejection.Cause.UNREACHABLE;
    }

    @Override
    public double weight() {
        return instance.weight() * share;
    }

    @Override
    public boolean isOverloaded() {
        return stats.refusals().share() < 1;
    }

    @Override
    public double reliability() {
        return stats.health().reliability;
    }

    @Override
    public int inFlight() {
        return stats.inFlight();
    }

    @Override
    public int load() {
        return stats.load();
    }

    @Override
    public <T> T memory(Class<T> type, Supplier<T> initial) {
        return stats.ofStrategy(type, initial);
    }
}
