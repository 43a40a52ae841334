package io.rollcall.loadbalancer.invariants;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Sends idempotent calls to primary instances in zone a and standbys in zone b, on virtual time. Each instance has a
 * queue, and serves 50 calls per second. Calls are retried like the SDK's, within the balancer's retry budget.
 */
final class StandbySimulation {
    private static final int WORKERS = 2;
    private static final double SERVICE_SECONDS = 0.04;
    private static final double FAULT_START_SECONDS = 10;
    private static final double MEASUREMENT_START_SECONDS = FAULT_START_SECONDS + 30;

    enum Fault {
        REFUSED(Outcome.CONNECTION_REFUSED),
        STATUS_500(Outcome.ofStatus(500)),
        STATUS_503(Outcome.ofStatus(503)),
        STATUS_429(Outcome.OVERLOADED),
        RETRY_AFTER(Outcome.OVERLOADED),
        HANGING(Outcome.TIMEOUT);

        private final Outcome outcome;

        Fault(Outcome outcome) {
            this.outcome = outcome;
        }
    }

    /** The percentages of the calls that started once the fault was 30 s old. */
    record Result(double failedPercent, double standbyPercent) {}

    int primaryCount = 3;
    int faultyCount = 2;
    int standbyCount = 3;
    int callerCount = 2;
    double callsPerSecond = 75;
    /** The calls that each standby gets from callers outside this simulation. */
    double otherCallsPerSecond;

    Fault fault = Fault.STATUS_500;
    double faultRate = 1;
    double faultEndSeconds = Double.POSITIVE_INFINITY;
    double timeoutSeconds = 1;
    /** Whether the primary instances are a preview, which all calls ask for. */
    boolean isPreview;

    double measuredSeconds = 60;

    private final EventQueue events = new EventQueue();
    private final Map<String, PriorityQueue<Double>> workerFreeTimes = new HashMap<>();
    private final List<LoadBalancer> callers = new ArrayList<>();
    private final SplittableRandom random;
    private int calls;
    private int failedCalls;
    private int standbyCalls;

    private record Call(LoadBalancer caller, double startSeconds) {}

    StandbySimulation(long seed) {
        this.random = new SplittableRandom(seed);
    }

    Result run(ServicePolicy.Builder policy) {
        List<ServiceInstance> instances = new ArrayList<>(Fleet.inZone("a", primaryCount));
        if (isPreview) {
            instances.replaceAll(
                    instance -> instance.toBuilder().metadata("lane", "a").build());
        }
        for (ServiceInstance standby : Fleet.inZone("b", standbyCount)) {
            instances.add(standby);
            repeat(otherCallsPerSecond, () -> enqueue(standby));
        }
        for (int i = 0; i < callerCount; i++) {
            callers.add(LoadBalancer.builder(Fleet.SERVICE)
                    .policy(policy.build())
                    .clock(events.clock())
                    .randomness(Randomness.seeded(random.nextLong()))
                    .probe(instance -> CompletableFuture.completedFuture(!isFaulty(instance)))
                    .warningLog(line -> {})
                    .build());
        }
        callers.forEach(caller -> caller.update(instances));
        repeat(callsPerSecond, this::startCall);
        while (events.now() < MEASUREMENT_START_SECONDS + measuredSeconds) {
            events.advanceTime(0.25);
            callers.forEach(LoadBalancer::tick);
        }
        return new Result(100.0 * failedCalls / calls, 100.0 * standbyCalls / calls);
    }

    String explanation() {
        return callers.get(0).explain(RequestContext.empty()).toString();
    }

    private void repeat(double timesPerSecond, Runnable action) {
        if (timesPerSecond > 0) {
            events.schedule(random.nextExponential() / timesPerSecond, () -> {
                action.run();
                repeat(timesPerSecond, action);
            });
        }
    }

    private void startCall() {
        LoadBalancer caller = callers.get(random.nextInt(callerCount));
        RequestContext request = RequestContext.of("x-zone", "a");
        InternalLoadBalancer.retryBudget(caller).recordCall();
        sendAttempt(new Call(caller, events.now()), caller.select(request));
    }

    private void sendAttempt(Call call, Selection selection) {
        boolean fails = isFaulty(selection.instance()) && random.nextDouble() < faultRate;
        double failureSeconds = fault == Fault.HANGING ? timeoutSeconds : 0.002;
        double seconds = fails ? failureSeconds : enqueue(selection.instance());
        double remainingSeconds = timeoutSeconds - (events.now() - call.startSeconds);
        if (seconds >= remainingSeconds) {
            events.schedule(remainingSeconds, () -> completeAttempt(call, selection, Outcome.TIMEOUT));
        } else {
            events.schedule(seconds, () -> completeAttempt(call, selection, fails ? fault.outcome : Outcome.SUCCESS));
        }
    }

    private void completeAttempt(Call call, Selection selection, Outcome outcome) {
        if (outcome == Outcome.OVERLOADED && fault == Fault.RETRY_AFTER) {
            selection.reportRetryAfter(Duration.ofSeconds(60));
        }
        selection.complete(outcome);
        Selection retry = mayRetry(call, selection, outcome) ? selection.next().orElse(null) : null;
        if (retry != null) {
            sendAttempt(call, retry);
        } else if (call.startSeconds >= MEASUREMENT_START_SECONDS) {
            calls++;
            failedCalls += outcome == Outcome.SUCCESS ? 0 : 1;
            standbyCalls += "b".equals(selection.instance().zone()) ? 1 : 0;
        }
    }

    private static boolean mayRetry(Call call, Selection selection, Outcome outcome) {
        return switch (outcome) {
            case CONNECTION_REFUSED -> true;
            case GATEWAY_ERROR, OVERLOADED ->
                selection.attempt() < call.caller.policy().retry().attempts()
                        && !InternalLoadBalancer.isFailingEverywhere(selection)
                        && InternalLoadBalancer.retryBudget(call.caller).acquire(outcome == Outcome.OVERLOADED);
            default -> false;
        };
    }

    private boolean isFaulty(ServiceInstance instance) {
        return events.now() >= FAULT_START_SECONDS
                && events.now() < faultEndSeconds
                && "a".equals(instance.zone())
                && Integer.parseInt(instance.id().substring("a-".length())) <= faultyCount;
    }

    /** Returns the latency of a request. An instance drops a queued request whose caller has given up. */
    private double enqueue(ServiceInstance instance) {
        PriorityQueue<Double> freeTimes = workerFreeTimes.computeIfAbsent(
                instance.id(), id -> new PriorityQueue<>(Collections.nCopies(WORKERS, 0.0)));
        if (freeTimes.element() >= events.now() + timeoutSeconds) {
            return timeoutSeconds;
        }
        double endTime = Math.max(events.now(), freeTimes.remove()) + SERVICE_SECONDS * random.nextDouble(0.7, 1.3);
        freeTimes.add(endTime);
        return endTime - events.now();
    }
}
