package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Metadata;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the instances of one service. A {@linkplain #update snapshot} is compiled into a plan once; each call then
 * reads the plan and picks, without a lock and without garbage. What depends on time (an ejection that ends, a slow
 * start, a latency that decays) happens in {@link #tick()}, which the owner calls a few times a second. If nobody does,
 * picks do it once a second while an instance is suspect, full or new, and so do calls that fail or report a load.
 *
 * <p>{@code Rollcall} has one for each service and keeps it up to date. Create your own if you know the instances by
 * other means:
 *
 * <pre>{@code
 * LoadBalancer users = LoadBalancer.of("user-service");
 * users.update(List.of(ServiceInstance.named("user-service").host("10.0.0.5").port(8080).build()));
 * try (Selection selection = users.select(RequestContext.empty())) {
 *     call(selection.instance());
 *     selection.succeeded();
 * }
 * }</pre>
 *
 * <p><em>Concurrency:</em> threadsafe. Updates, policy changes, ejections and ticks are computed one after the other;
 * picks meanwhile use the previous plan. In a fleet of more than a hundred instances, a pick that meets several that
 * were just ejected compiles the next plan itself.
 *
 * @since 0.1
 */
public final class LoadBalancer {
    private final String service;
    private final TimeSource clock;
    private final LoadBalancerListener listener;
    private final boolean silent;
    private final Untried untried;
    private final RetryBudget retryBudget;
    /** Created on first use, because only hedging needs its 2 KB. */
    private final AtomicReference<@Nullable RecentLatencies> latencies = new AtomicReference<>();

    private final CurrentPlan plan;
    private final Feedback feedback;
    /** Whether an instance was chosen of late; written only once a second, since each pick reads it. */
    private final AtomicBoolean chosen = new AtomicBoolean();

    private LoadBalancer(Builder from) {
        this.service = from.service;
        this.clock = from.clock;
        this.listener = from.listener;
        this.silent = from.listener == LoadBalancerListener.NONE;
        this.untried = new Untried(from.randomness);
        this.retryBudget = new RetryBudget(clock, () -> policy().retry());
        EjectionEvents ejections = new EjectionEvents();
        NewInstances newInstances = new NewInstances(chosen, clock.nanoTime());
        ServiceSnapshot nothing = ServiceSnapshot.of(service, 0, List.of(), ServiceSnapshot.Source.NONE, clock);
        PlanInputs first =
                new PlanInputs(nothing, from.policy, List.of(), CallerFleet.UNKNOWN, new AtomicReference<>());
        this.plan = new CurrentPlan(first, newInstances, ejections, clock, from.randomness, listener);
        this.feedback = new Feedback(from, plan, newInstances, ejections);
    }

    /** A balancer for {@code service} with the default policy, on this machine's clock. */
    public static LoadBalancer of(String service) {
        return builder(service).build();
    }

    /** Starts a balancer for {@code service}. */
    public static Builder builder(String service) {
        return new Builder(service);
    }

    /** The service's name. */
    public String service() {
        return service;
    }

    /** Applies a snapshot. The positions of strategies and the statistics of remaining instances are kept. */
    public void update(ServiceSnapshot snapshot) {
        if (!snapshot.instances().equals(snapshot().instances())) {
            feedback.tickIfForgotten(clock.nanoTime()); // New instances start by the rate of calls.
        }
        plan.update(snapshot);
    }

    /** Applies a list of instances. */
    public void update(List<ServiceInstance> instances) {
        update(ServiceSnapshot.of(service, instances));
    }

    /** Applies a policy to new calls. Shares and ejections that the new policy would not have caused end. */
    public void setPolicy(ServicePolicy policy) {
        plan.change(true, now -> feedback.reconsider(now.with(policy)));
    }

    /**
     * Sets the callers of this service: the instances of the caller's own service. Zone-aware balancing then uses the
     * real share of callers in each zone, and {@code InstancesPerCaller} gives every instance equally many callers.
     */
    public void setCallers(List<ServiceInstance> fleet) {
        CallerFleet callers = CallerFleet.of(fleet);
        plan.change(true, now -> Objects.equals(callers, now.callers()) ? now : now.with(callers));
    }

    /** The policy in force. */
    public ServicePolicy policy() {
        return plan.get().policy();
    }

    /** The budget for retries and hedges of calls to this service. The client that makes the calls counts them here. */
    public RetryBudget retryBudget() {
        return retryBudget;
    }

    /** How long calls to this service took, for hedging. The client that makes the calls records them here. */
    public RecentLatencies latencies() {
        if (latencies.get() == null) {
            latencies.compareAndSet(null, new RecentLatencies());
        }
        return Objects.requireNonNull(latencies.get());
    }

    /** The snapshot in force. */
    public ServiceSnapshot snapshot() {
        return plan.get().snapshot();
    }

    /**
     * Chooses an instance for a request without attributes.
     *
     * <p>The balancer does not learn the outcome of the call, so a dead instance keeps its share of the calls for as
     * long as it is in the snapshot. Prefer {@link #select(RequestContext)}, and report the outcome.
     *
     * @throws NoInstanceException if none may take it
     */
    public ServiceInstance choose() {
        return choose(RequestContext.empty());
    }

    /**
     * Chooses an instance for {@code request}.
     *
     * <p>The balancer does not learn the outcome of the call, so a dead instance keeps its share of the calls for as
     * long as it is in the snapshot. Prefer {@link #select(RequestContext)}, and report the outcome.
     *
     * @throws NoInstanceException if none may take it
     */
    public ServiceInstance choose(RequestContext request) {
        if (!chosen.getOpaque()) {
            chosen.setOpaque(true);
        }
        return pick(plan.get(), request).instance();
    }

    /**
     * Chooses an instance for {@code request} that is not {@code excluded}, as {@link Selection#next()} does for a
     * retry; empty if there is none. The call is not counted.
     */
    public Optional<ServiceInstance> choose(RequestContext request, Predicate<ServiceInstance> excluded) {
        TrackedCandidate other =
                untried.choose(plan.get(), PoolKey.ANY, request, candidate -> excluded.test(candidate.instance()));
        return Optional.ofNullable(other).map(TrackedCandidate::instance);
    }

    /**
     * Selects an instance for {@code request}. The call counts as in flight until its outcome is reported to the
     * selection.
     *
     * @throws NoInstanceException if none may take it
     */
    public Selection select(RequestContext request) {
        Plan now = plan.get();
        return begin(now, pick(now, request), request, null);
    }

    /**
     * Selects the instance that was {@linkplain #choose(RequestContext) chosen} earlier for {@code request}; empty if
     * the instance has left since. The call counts as in flight until its outcome is reported to the selection. For
     * frameworks that choose an instance and call it in two steps, where the second may never come.
     */
    public Optional<Selection> select(RequestContext request, ServiceInstance chosen) {
        Plan now = plan.get();
        TrackedCandidate candidate = now.inputs().find(chosen.id());
        return candidate == null ? Optional.empty() : Optional.of(begin(now, candidate, request, null));
    }

    /**
     * Reports the load that {@code instance} stated outside of a call, as {@link Selection#reportedLoad(int)} does.
     * Does nothing if the instance has left.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public void reportedLoad(ServiceInstance instance, int requestsInFlight) {
        TrackedCandidate candidate = plan.get().inputs().find(instance.id());
        if (candidate != null) {
            feedback.reported(candidate, requestsInFlight);
        }
    }

    /**
     * Returns the instances that {@code request} could go to now, on its first attempt or on a retry. Does not affect
     * later picks. The list is unmodifiable.
     */
    public List<ServiceInstance> eligibleInstances(RequestContext request) {
        return plan.get().poolsForRetry(request, PoolKey.ANY).stream()
                .flatMap(pool -> pool.candidates().stream())
                .map(TrackedCandidate::instance)
                .distinct()
                .toList();
    }

    /** Explains to which instance {@code request} would go now, and why. Does not affect later picks. */
    public Explanation explain(RequestContext request) {
        plan.change(true, inputs -> inputs); // without those who leave
        return Explainer.explain(plan.get(), request, clock.nanoTime());
    }

    /**
     * Does periodic work: lets health scores decay, probes unreachable instances, adjusts the shares of new and of
     * overloaded instances, and lets the strategy decay its statistics. Call it every 100 ms to 1 s; it is quick if
     * nothing is due.
     */
    public void tick() {
        feedback.tick();
    }

    /**
     * Returns whether no call is in flight and no instance is ejected, degraded or new. The owner of an idle balancer
     * may suspend {@link #tick()} until the next update, if it calls {@code tick()} once before the next pick.
     */
    public boolean isIdle() {
        return plan.isAtRest()
                && plan.get().inputs().all().stream()
                        .noneMatch(c -> c.isNew() || c.stats().inFlight() > 0);
    }

    Optional<Selection> selectNext(Selection last) {
        Plan now = plan.get();
        TrackedCandidate other = untried.after(last, now);
        return other == null
                ? Optional.empty()
                : Optional.of(feedback.retryStarted(begin(now, other, last.request(), last)));
    }

    Selection selectAgain(Selection last) {
        return feedback.retryStarted(begin(plan.get(), last.candidate(), last.request(), last));
    }

    Feedback feedback() {
        return feedback;
    }

    private TrackedCandidate pick(Plan now, RequestContext request) {
        TrackedCandidate picked = now.pick(request);
        if (picked == null) {
            listener.onNoInstance(service);
            throw new NoInstanceException(service, Explainer.noInstance(now, request, clock.nanoTime()));
        }
        return plan.isAtRest() ? picked : seenTo(now, picked, request);
    }

    /** While an instance is out, picks see to it that it returns, and that nobody calls it before. */
    private TrackedCandidate seenTo(Plan now, TrackedCandidate picked, RequestContext request) {
        feedback.tickIfForgotten(clock.nanoTime());
        TrackedCandidate other = picked.stats().isLeaving() ? now.pick(request) : picked;
        if (other != null && other.stats().isLeaving()) { // Many do, or the key belongs to one that does.
            plan.change(true, inputs -> inputs);
            other = plan.get().pick(request);
        }
        return other == null ? picked : other;
    }

    private Selection begin(Plan now, TrackedCandidate picked, RequestContext request, @Nullable Selection before) {
        picked.stats().began();
        if (!silent) {
            listener.onSelected(picked.instance());
            String lane = now.laneOf(request);
            if (lane != null && !lane.equals(picked.instance().metadata(Metadata.LANE))) {
                listener.onLaneMissed(service, now.hasLane(lane));
            }
        }
        return now.times(picked)
                ? new Selection.Timed(this, picked, request, before, clock.nanoTime())
                : new Selection(this, picked, request, before);
    }

    /**
     * Builds a {@link LoadBalancer}. Not threadsafe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private final String service;
        private ServicePolicy policy = ServicePolicy.defaults();
        TimeSource clock = TimeSource.system();
        Randomness randomness = Randomness.perThread();
        LoadBalancerListener listener = LoadBalancerListener.NONE;
        Executor executor = Runnable::run;
        Consumer<ServiceInstance> refusals = instance -> {};
        Function<ServiceInstance, CompletionStage<Boolean>> probe = instance -> CompletableFuture.completedFuture(true);

        private Builder(String service) {
            this.service = service;
        }

        /** Default: {@link ServicePolicy#defaults()}. */
        public Builder policy(ServicePolicy policy) {
            this.policy = policy;
            return this;
        }

        /** Default: {@link TimeSource#system()}. */
        public Builder clock(TimeSource clock) {
            this.clock = clock;
            return this;
        }

        /** Default: {@link Randomness#perThread()}. */
        public Builder randomness(Randomness randomness) {
            this.randomness = randomness;
            return this;
        }

        /** Default: {@link LoadBalancerListener#NONE}. */
        public Builder listener(LoadBalancerListener listener) {
            this.listener = listener;
            return this;
        }

        /** Ejects instances after the end of a call. Default: the thread that reports the outcome. */
        public Builder executor(Executor executor) {
            this.executor = executor;
            return this;
        }

        /**
         * Receives each {@linkplain io.rollcall.model.UnconfirmedInstances unconfirmed} instance that
         * {@linkplain Outcome#CONNECTION_REFUSED refused} a connection, on the executor, possibly several times. It
         * should be missing from the next {@linkplain LoadBalancer#update(ServiceSnapshot) snapshot}. Default: ignored.
         */
        public Builder refusals(Consumer<ServiceInstance> refusals) {
            this.refusals = refusals;
            return this;
        }

        /**
         * Tells whether a connection can be made to an instance that {@linkplain Outcome#CONNECTION_REFUSED refused}
         * one or was {@linkplain Outcome#UNREACHABLE unreachable}. Called every few seconds by
         * {@link LoadBalancer#tick()}, so it must not block. The instance gets no calls until the result is true.
         * Default: always true, so that the next call tries the instance.
         */
        public Builder probe(Function<ServiceInstance, CompletionStage<Boolean>> probe) {
            this.probe = probe;
            return this;
        }

        /** The balancer; it has no instances before its first update. */
        public LoadBalancer build() {
            return new LoadBalancer(this);
        }
    }
}
