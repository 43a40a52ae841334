package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.CandidateStats.Ejection;
import io.rollcall.random.Randomness;
import io.rollcall.time.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Ejects unreachable instances, and lets them return once a probe connects. A refused connection is a certain sign,
 * unlike slowness, and calling another instance costs nothing. So one refusal is enough, and any number of instances
 * may be out, as long as others can be reached. If no instance can be reached, the caller's own network has probably
 * failed: {@link Scope} uses all instances, and all return when the first one can be reached again.
 *
 * <p><em>Concurrency:</em> every method runs under the balancer's lock.
 */
record UnreachableInstances(EjectionEvents events, Randomness randomness, Set<CandidateStats> connected) {
    /**
     * The time between probes: a restarted process gets calls again within seconds, and a dead one rarely gets a
     * packet.
     */
    private static final Backoff WAIT = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
    /** For a probe whose result is never reported. */
    private static final long LONGEST_PROBE = Duration.ofMinutes(5).toNanos();

    /** Takes out {@code candidate}; true if it did. */
    boolean add(TrackedCandidate candidate, String reason, PlanInputs inputs, long now) {
        boolean isOn = inputs.policy().outlierDetection().isOn();
        if (!isOn || inputs.all().size() < 2 || candidate.isUnreachable() || !inputs.has(candidate)) {
            return false;
        }
        long wait = WAIT.equalJitterNanos(1, randomness);
        if (!candidate.isEjected()) {
            events.ejected(candidate.instance(), reason, wait);
        }
        candidate.stats().eject(new Ejection(Ejection.Cause.UNREACHABLE, reason, now + wait, 1));
        return true;
    }

    /** The instances whose probe is due. Probe each now, and {@linkplain #probed report the result}. */
    List<TrackedCandidate> toProbe(List<TrackedCandidate> all, long now) {
        List<TrackedCandidate> due = new ArrayList<>(0);
        for (TrackedCandidate candidate : all) {
            Ejection ejection = candidate.stats().ejection();
            if (ejection != null && candidate.isUnreachable() && ejection.isDue(now)) {
                candidate.stats().postpone(ejection, now + LONGEST_PROBE);
                due.add(candidate);
            }
        }
        return due;
    }

    /** Applies the result of a probe. In a large fleet, instances return with the next tick, as many may at once. */
    PlanInputs probed(TrackedCandidate candidate, boolean connects, PlanInputs inputs, long now) {
        Ejection ejection = candidate.stats().ejection();
        if (ejection == null || !candidate.isUnreachable() || !inputs.has(candidate)) {
            return inputs;
        }
        if (!connects) {
            candidate.stats().postpone(ejection, now + WAIT.equalJitterNanos(ejection.probes(), randomness));
            return inputs;
        }
        connected.add(candidate.stats());
        return inputs.all().size() > CurrentPlan.SMALL ? inputs : returned(inputs, now);
    }

    /** Lets instances return to which a probe has connected. */
    PlanInputs returned(PlanInputs inputs, long now) {
        List<TrackedCandidate> all = inputs.all();
        boolean wasInDoubt = all.stream().allMatch(other -> other.isUnreachable() || !other.takesTraffic());
        List<TrackedCandidate> after = all.stream()
                .map(other -> other.isUnreachable() && (wasInDoubt || connected.contains(other.stats()))
                        ? returned(other, now)
                        : other)
                .toList();
        connected.clear();
        return inputs.with(after);
    }

    /** Lets all instances return, because outlier detection was disabled. */
    PlanInputs allReturned(PlanInputs inputs, long now) {
        inputs.all().forEach(candidate -> connected.add(candidate.stats()));
        return returned(inputs, now);
    }

    /** Without its statistics, because another process may listen there now. */
    private TrackedCandidate returned(TrackedCandidate candidate, long now) {
        events.returned(candidate.instance());
        return TrackedCandidate.joining(candidate.instance(), false, now);
    }
}
