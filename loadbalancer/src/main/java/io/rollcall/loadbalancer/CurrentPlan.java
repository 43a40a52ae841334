package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.StrategyFailureEvent;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The plan for new calls, and its changes.
 *
 * <p><em>Concurrency:</em> the plan is immutable and published through one volatile field. Changes are computed under
 * this object's lock, which is the balancer's; picks meanwhile use the previous plan. Only a pick that meets instances
 * which {@linkplain CandidateStats#isLeaving leave} takes the lock.
 */
final class CurrentPlan {
    private static final Logger LOG = System.getLogger(CurrentPlan.class.getName());

    /** A fleet of up to so many is compiled as quickly as a connection fails. */
    static final int SMALL = 100;

    private final NewInstances newInstances;
    private final EjectionEvents ejections;
    private final TimeSource clock;
    private final Randomness randomness;
    private final LoadBalancerListener listener;
    private volatile Plan plan;
    private volatile boolean atRest;
    private boolean outdated;
    private CarriedState carried = new CarriedState();
    private @Nullable String knownFailure;

    CurrentPlan(
            PlanInputs first,
            NewInstances newInstances,
            EjectionEvents ejections,
            TimeSource clock,
            Randomness randomness,
            LoadBalancerListener listener) {
        this.newInstances = newInstances;
        this.ejections = ejections;
        this.clock = clock;
        this.randomness = randomness;
        this.listener = listener;
        this.plan = compile(first);
    }

    Plan get() {
        return plan;
    }

    synchronized void update(ServiceSnapshot snapshot) {
        PlanInputs now = plan.inputs();
        PlanInputs next = now.updatedBy(snapshot, clock.nanoTime());
        outdated |= next.all() != now.all();
        apply(next, !TrackedCandidate.onlyLeave(now.all(), next.all()));
    }

    /**
     * Compiles the inputs that {@code change} returns, unless they are the same object as before.
     *
     * @param atOnce false if a large fleet can wait for the next tick, or for a pick that meets instances which leave
     */
    synchronized void change(boolean atOnce, UnaryOperator<PlanInputs> change) {
        PlanInputs now = plan.inputs();
        PlanInputs next = change.apply(now);
        outdated |= next != now;
        apply(next, atOnce);
    }

    private void apply(PlanInputs next, boolean atOnce) {
        if (outdated && (atOnce || next.all().size() <= SMALL)) {
            plan = compile(next);
        } else {
            atRest &= !outdated;
            plan = next == plan.inputs() ? plan : plan.with(next);
            noteFailure(plan);
        }
        ejections.publish(listener);
    }

    /** Whether a pick has nothing to see to: no instance is out or suspect, leaves, refuses calls or starts slowly. */
    boolean isAtRest() {
        return atRest;
    }

    /** Compiles every candidate as it is now. */
    private Plan compile(PlanInputs inputs) {
        newInstances.bound(inputs.all());
        carried = carried.successor();
        SlowStart slowStart = inputs.policy().slowStart();
        long now = clock.nanoTime();
        List<TrackedCandidate> all = TrackedCandidate.at(inputs.all(), slowStart, now);
        Plan compiled = new PlanCompiler(inputs.with(all), carried, randomness, clock, listener).compile();
        outdated = false;
        all.forEach(candidate -> candidate.stats().leaving(false));
        atRest = all.stream()
                .noneMatch(c -> c.isEjected()
                        || c.isOverloaded()
                        || c.isSuspect()
                        || c.stats().startShare(slowStart, now) < 1);
        noteFailure(compiled);
        return compiled;
    }

    /** Reports once, until the strategy works again or fails for another reason. */
    private void noteFailure(Plan now) {
        String failure = now.strategyFailure();
        if (Objects.equals(failure, knownFailure)) {
            return;
        }
        knownFailure = failure;
        String service = now.snapshot().service();
        String strategy = now.strategy().name();
        if (now.failure() != null) {
            LOG.log(
                    Level.ERROR,
                    "Strategy " + strategy + " for " + service
                            + " failed to compile. Its instances are picked at random, by weight, until it compiles.",
                    now.failure());
        }
        listener.onStrategyFailure(new StrategyFailureEvent(service, strategy, failure));
    }
}
