package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.LoadReport;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a balancer learns of its instances, from calls and with time: some are ejected and return, others get a smaller
 * or larger share.
 *
 * <p><em>Concurrency:</em> threadsafe. Any thread reports; what changes the plan runs under its lock.
 */
final class Feedback {
    private static final long FORGOTTEN_NANOS = Duration.ofSeconds(1).toNanos();

    private final CurrentPlan plan;
    private final TimeSource clock;
    private final LoadBalancerListener listener;
    private final Executor executor;
    private final Consumer<ServiceInstance> refusals;
    private final Function<ServiceInstance, CompletionStage<Boolean>> probe;
    private final HealthScores scores;
    private final UnreachableInstances unreachable;
    private final OverloadedInstances overloaded;
    private final ReportedLoads loads;
    private final NewInstances newInstances;
    private final FailingRequests failing = new FailingRequests();
    private volatile long tickedAt;

    Feedback(LoadBalancer.Builder from, CurrentPlan plan, NewInstances newInstances, EjectionEvents ejections) {
        this.plan = plan;
        this.clock = from.clock;
        this.listener = from.listener;
        this.executor = from.executor;
        this.refusals = from.refusals;
        this.probe = from.probe;
        this.scores = new HealthScores(ejections, clock);
        this.unreachable = new UnreachableInstances(ejections, from.randomness, new HashSet<>());
        this.overloaded = new OverloadedInstances(clock.nanoTime());
        this.loads = new ReportedLoads(clock.nanoTime());
        this.newInstances = newInstances;
        this.tickedAt = clock.nanoTime();
    }

    /** Adjusts shares and ejections to a policy that is about to apply. */
    PlanInputs reconsider(PlanInputs inputs) {
        scores.apply(inputs, 0, clock.nanoTime());
        return inputs.policy().outlierDetection().isOn() ? inputs : unreachable.allReturned(inputs, clock.nanoTime());
    }

    void tick() {
        List<TrackedCandidate> probed = new ArrayList<>();
        long now = clock.nanoTime();
        failing.tick(now);
        tickedAt = now;
        plan.change(true, inputs -> {
            for (TrackedCandidate candidate : inputs.all()) {
                inputs.policy().strategy().tick(candidate, now);
                candidate.stats().forgetOldReport(now);
            }
            boolean changed = scores.tick(inputs, now);
            overloaded.tick(inputs.all(), now);
            loads.tick(inputs.all(), inputs.policy().loadWeights(), now);
            newInstances.tick(inputs.all(), now);
            probed.addAll(unreachable.toProbe(inputs.all(), now));
            SlowStart slowStart = inputs.policy().slowStart();
            changed |= inputs.all().stream().anyMatch(c -> c.isStale(slowStart, now));
            return unreachable.connected().isEmpty() ? inputs.changedIf(changed) : unreachable.returned(inputs, now);
        });
        probed.forEach(this::probe);
    }

    /** For a balancer whose owner does not call {@link #tick}. */
    void tickIfForgotten(long now) {
        if (now - tickedAt >= FORGOTTEN_NANOS) {
            tick();
        }
    }

    private void probe(TrackedCandidate candidate) {
        probe.apply(candidate.instance())
                .whenComplete((connects, failure) -> probed(candidate, failure != null || connects));
    }

    private void probed(TrackedCandidate candidate, boolean connects) {
        plan.change(false, now -> unreachable.probed(candidate, connects, now, clock.nanoTime()));
    }

    /** A call has its outcome and ends. */
    void finished(Selection selection, Outcome outcome) {
        Plan now = plan.get();
        TrackedCandidate candidate = selection.candidate();
        if (outcome == Outcome.CONNECTION_REFUSED) {
            refused(candidate);
        }
        note(now, selection, outcome);
        candidate.stats().ended(outcome);
        noteRequest(selection, outcome);
        listener.onFinished(candidate.instance(), outcome);
    }

    /** A call has its outcome; its end follows. */
    void responded(Selection selection, Outcome outcome) {
        note(plan.get(), selection, outcome);
        selection.candidate().stats().responded(outcome);
        noteRequest(selection, outcome);
    }

    /** A call whose response began has ended; only a failure changes its outcome. */
    void ended(Selection selection, Outcome response, Outcome end) {
        Outcome last = response.isSuccess() && end.isFailure() ? end : response;
        if (last != response) {
            score(plan.get(), selection, last);
        }
        selection.candidate().stats().countLeft();
        listener.onFinished(selection.instance(), last);
    }

    /** A large fleet waits for the next tick, because applying the scores reads every instance. */
    private void score(Plan now, Selection selection, Outcome outcome) {
        if (now.detection().isOn()
                && scores.note(now, selection, outcome)
                && now.inputs().all().size() <= CurrentPlan.SMALL) {
            compileIf(inputs -> scores.apply(inputs, 0, clock.nanoTime()));
        }
    }

    Selection retryStarted(Selection retry) {
        failing.retryStarted(retry, clock.nanoTime());
        return retry;
    }

    boolean isFailingEverywhere(RequestContext request) {
        return failing.contain(request, clock.nanoTime());
    }

    private void noteRequest(Selection selection, Outcome outcome) {
        failing.completed(selection, outcome);
        if (!outcome.isSuccess() && outcome != Outcome.CANCELLED && selection.attempt() > 1) {
            failing.failed(selection.request(), outcome, clock.nanoTime());
        }
        if (outcome.isFailure()) {
            tickIfForgotten(clock.nanoTime()); // It compares how often the instances fail.
        }
        if (outcome == Outcome.OVERLOADED && !isFailingEverywhere(selection.request()) && overloaded.note(selection)) {
            compileIf(inputs -> overloaded.adjust(inputs.all(), clock.nanoTime()));
        }
    }

    private void note(Plan now, Selection selection, Outcome outcome) {
        if (selection instanceof Selection.Timed timed) {
            noteLatency(now, timed, outcome);
        }
        score(now, selection, outcome);
    }

    private void noteLatency(Plan now, Selection.Timed timed, Outcome outcome) {
        CandidateStats stats = timed.candidate().stats();
        timed.finished(outcome, clock.nanoTime());
        if (now.strategy().timed()) {
            now.strategy().finished(timed);
        }
        if (now.hasNewInstances()) {
            newInstances.note(stats, outcome, timed.latencyNanos());
        }
        if (timed.attempt() == 1) { // The time of a retry includes its backoff.
            scores.noteLatency(now, stats, outcome, timed.latencyNanos(), timed.endNanos());
        }
        tickIfForgotten(timed.endNanos());
    }

    void transferred(TrackedCandidate candidate, long bytes) {
        listener.onTransferred(candidate.instance(), bytes);
    }

    /** Nothing listens at the instance's address. */
    private void refused(TrackedCandidate candidate) {
        unreachable(candidate, "connection refused");
        ServiceInstance instance = candidate.instance();
        if (plan.get().snapshot().unconfirmed().isOnTrust(instance.id())) {
            executor.execute(() -> refusals.accept(instance));
        }
    }

    /** No connection can be made to the instance. */
    void unreachable(TrackedCandidate candidate, String reason) {
        if (!candidate.isUnreachable()) {
            compileIf(inputs -> unreachable.add(candidate, reason, inputs, clock.nanoTime()));
        }
    }

    void reported(TrackedCandidate candidate, int requestsInFlight) {
        if (requestsInFlight < 0) {
            throw new IllegalArgumentException("requestsInFlight: " + requestsInFlight + " (expected: 0 or more)");
        }
        long now = clock.nanoTime();
        candidate.stats().reported(requestsInFlight, now);
        tickIfForgotten(now);
    }

    void reported(TrackedCandidate candidate, LoadReport report) {
        long now = clock.nanoTime();
        candidate.stats().reportedLoad().report(report, now);
        tickIfForgotten(now);
    }

    void reportedWait(Selection selection, Duration wait) {
        overloaded.wait(selection, wait, clock.nanoTime());
    }

    void eject(TrackedCandidate failing, String reason) {
        compileIf(inputs -> scores.ejectForClient(failing, reason, inputs, clock.nanoTime()));
    }

    /** Compiles on the executor, if {@code change} has changed something. */
    private void compileIf(Predicate<PlanInputs> change) {
        executor.execute(() -> plan.change(false, inputs -> inputs.changedIf(change.test(inputs))));
    }
}
