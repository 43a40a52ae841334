package io.rollcall.loadbalancer.invariants;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.Explanation;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One caller that makes 200 calls per second of virtual time. The incident starts after five seconds. The random
 * numbers depend only on the number of a call, so two runs can be compared call by call.
 */
final class Simulation implements Randomness, LoadBalancerListener {
    private static final int CALLS_PER_SECOND = 200;
    private static final int INCIDENT_SECOND = 5;

    /** An attempt at {@code instance}. The first attempt of its call went to {@code firstInstance}. */
    record Attempt(
            int call, RequestContext request, ServiceInstance instance, ServiceInstance firstInstance, int number) {}

    final LoadBalancer balancer;
    final List<Attempt> attempts = new ArrayList<>();
    /** The id of each attempt's instance, and each ejection. */
    final List<String> trace = new ArrayList<>();
    /** What {@code explain()} returned just before a call, by the number of the call. */
    final Map<Integer, Explanation> explanations = new HashMap<>();

    boolean sendsTesterHeader = true;
    boolean sendsLaneHeader;
    boolean explainsCalls;

    private final Setup setup;
    private final int caller;
    private final List<ServiceInstance> fleet;
    private final List<ServiceInstance> extraInstances;
    private final EventQueue events = new EventQueue();
    private @Nullable SplittableRandom pickRandom;

    Simulation(Setup setup, List<ServiceInstance> extraInstances) {
        this(setup, extraInstances, 0, Setup.callers(3));
    }

    Simulation(Setup setup, List<ServiceInstance> extraInstances, int caller, List<ServiceInstance> callers) {
        this.setup = setup;
        this.caller = caller;
        this.extraInstances = extraInstances;
        this.fleet = setup.fleet();
        balancer = LoadBalancer.builder(Fleet.SERVICE)
                .clock(events.clock())
                .randomness(this)
                .listener(this)
                .policy(setup.policy(caller))
                .build();
        balancer.setCallers(callers);
        balancer.update(Setup.concat(fleet, extraInstances));
    }

    Simulation runFor(int seconds) {
        for (int call = 0; call < seconds * CALLS_PER_SECOND; call++) {
            events.advanceTime(call == 0 ? 0 : 1.0 / CALLS_PER_SECOND);
            if (call % (CALLS_PER_SECOND / 4) == 0) {
                balancer.tick();
            }
            if (call % CALLS_PER_SECOND == 0) {
                changeFleet();
            }
            startCall(call, drawRequest(call));
        }
        return this;
    }

    List<Attempt> firstAttempts() {
        return attempts.stream().filter(attempt -> attempt.number() == 1).toList();
    }

    private RequestContext drawRequest(int call) {
        SplittableRandom random = random(call, 0);
        RequestContext.Attributes request = RequestContext.of("user", "u" + random.nextInt(1_000_000));
        if (sendsTesterHeader && random.nextInt(10) == 0) {
            request = request.and("x-canary", "true");
        }
        return sendsLaneHeader && random.nextInt(10) == 0 ? request.and("x-lane", "pr-" + random.nextInt(3)) : request;
    }

    private void startCall(int call, RequestContext request) {
        if (explainsCalls && call % 41 == 0) {
            explanations.put(call, balancer.explain(request));
        }
        pickRandom = random(call, 1);
        Selection selection = balancer.select(request);
        pickRandom = null;
        Attempt firstAttempt = new Attempt(call, request, selection.instance(), selection.instance(), 1);
        startAttempt(firstAttempt, selection);
        if (setup.usesHedging && call % 20 == 0) {
            startNextAttempt(firstAttempt, selection);
        }
    }

    private void startAttempt(Attempt attempt, Selection selection) {
        attempts.add(attempt);
        trace.add(attempt.instance().id());
        boolean isSlow =
                attempt.instance().id().startsWith("fresh") || (setup.slowCanary && Setup.isCanary(attempt.instance()));
        int millis = random(attempt.call(), 2).nextInt(15, 26) * (isSlow ? 4 : 1);
        events.schedule(millis / 1e3, () -> complete(attempt, selection));
    }

    private void startNextAttempt(Attempt lastAttempt, Selection selection) {
        pickRandom = random(lastAttempt.call(), 2 + lastAttempt.number());
        selection
                .next()
                .ifPresent(retry -> startAttempt(
                        new Attempt(
                                lastAttempt.call(),
                                lastAttempt.request(),
                                retry.instance(),
                                lastAttempt.firstInstance(),
                                retry.attempt()),
                        retry));
        pickRandom = null;
    }

    private void complete(Attempt attempt, Selection selection) {
        Outcome outcome = secondOfIncident() < 0 ? Outcome.SUCCESS : outcomeInIncident(attempt);
        selection.complete(outcome);
        if (outcome != Outcome.SUCCESS && outcome != Outcome.SERVER_ERROR && attempt.number() < 3) {
            startNextAttempt(attempt, selection);
        }
    }

    private Outcome outcomeInIncident(Attempt attempt) {
        boolean isVictim = attempt.instance().id().equals("stable-0");
        return switch (setup.incident) {
            case ONE_FAILS -> isVictim ? Outcome.GATEWAY_ERROR : Outcome.SUCCESS;
            case ONE_OVERLOADED -> isVictim ? Outcome.OVERLOADED : Outcome.SUCCESS;
            case ALL_FAIL -> Outcome.SERVER_ERROR;
            case ALL_FAIL_SOMETIMES ->
                random(attempt.call(), 9).nextInt(10) < 3 ? Outcome.SERVER_ERROR : Outcome.SUCCESS;
            case CANARY_FAILS -> Setup.isCanary(attempt.instance()) ? Outcome.GATEWAY_ERROR : Outcome.SUCCESS;
            case ALL_REFUSE -> secondOfIncident() < 2 ? Outcome.CONNECTION_REFUSED : Outcome.SUCCESS;
            default -> Outcome.SUCCESS;
        };
    }

    private void changeFleet() {
        int step = secondOfIncident();
        if (setup.incident == Setup.Incident.ROLLING_UPDATE && step >= 0 && step < Math.max(1, setup.stableCount - 1)) {
            fleet.set(
                    step,
                    fleet.get(step).toBuilder().id("fresh-" + step).port(9100).build());
        } else if (setup.incident == Setup.Incident.ALL_DRAIN && step == 0) {
            fleet.replaceAll(instance -> instance.status() == InstanceStatus.UP
                    ? instance.toBuilder().status(InstanceStatus.DRAINING).build()
                    : instance);
        }
        balancer.update(Setup.concat(fleet, extraInstances));
    }

    private int secondOfIncident() {
        return (int) events.now() - INCIDENT_SECOND;
    }

    private SplittableRandom random(int call, int purpose) {
        return new SplittableRandom(((setup.seed * 1009 + caller) * 1_000_003 + call) * 16 + purpose);
    }

    @Override
    public long nextLong() {
        return (pickRandom != null ? pickRandom : random(0, 10)).nextLong();
    }

    @Override
    public void onInstanceEjected(InstanceEjectedEvent event) {
        trace.add("ejected " + event.instance().id());
    }
}
