package io.rollcall.loadbalancer;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.EventQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;

/**
 * A balancer whose instances have workers and a queue. A test makes single calls, or sends concurrent traffic. Time is
 * virtual and given in seconds. The balancer ticks four times per second by default.
 */
final class SimulatedService implements LoadBalancerListener {
    /** The status of an instance that never responds. */
    static final int HANGS = 0;

    final LoadBalancer balancer;
    final List<InstanceEjectedEvent> ejections = new ArrayList<>();
    final List<InstanceHealthChangedEvent> healthEvents = new ArrayList<>();
    /** How long each completed ejection lasted. */
    final List<Double> ejectedSeconds = new ArrayList<>();

    final SplittableRandom random = new SplittableRandom(1);

    /** The status of each instance. Any status other than 200 is sent immediately. */
    IntUnaryOperator status = instance -> 200;

    IntToDoubleFunction serviceTime = instance -> 0.02;
    double tickInterval = 0.25;
    int workers = 1000;
    double timeLimit = 10;
    Outcome timeLimitOutcome = Outcome.TIMEOUT;

    private final EventQueue events = new EventQueue();
    private final Map<Integer, PriorityQueue<Double>> workerFreeTimes = new HashMap<>();
    private final Map<String, Double> ejectionTimes = new HashMap<>();

    /** The results of the calls that {@link #sendTraffic} made. */
    static final class Traffic {
        private final List<Integer> instances = new ArrayList<>();
        private int failures;
        private double totalLatency;

        double meanLatency() {
            return totalLatency / instances.size();
        }

        double failedShare() {
            return (double) failures / instances.size();
        }

        double shareOf(int instance) {
            return (double) Collections.frequency(instances, instance) / instances.size();
        }
    }

    SimulatedService(int instances, String strategy) {
        this(instances, ServicePolicy.builder().strategy(strategy));
    }

    SimulatedService(int instances, ServicePolicy.Builder policy) {
        balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy.build())
                .clock(events.clock())
                .randomness(Randomness.seeded(1))
                .listener(this)
                .build();
        balancer.update(Fleet.of(instances));
        tick();
    }

    Selection startCall(int instance) {
        return balancer.select(
                        RequestContext.empty(), Fleet.instance("i" + instance).build())
                .orElseThrow();
    }

    /** Makes consecutive calls to the given instance, each of which ends with {@code outcome} after {@code seconds}. */
    void call(int instance, int times, double seconds, Outcome outcome) {
        for (int i = 0; i < times; i++) {
            Selection selection = startCall(instance);
            advanceTime(seconds);
            selection.complete(outcome);
        }
    }

    /** Sends calls at random times. Calls that are still waiting at the end do not count as failed. */
    Traffic sendTraffic(double callsPerSecond, double seconds) {
        Traffic traffic = new Traffic();
        for (double offsetSeconds = 0;
                offsetSeconds < seconds;
                offsetSeconds += random.nextExponential() / callsPerSecond) {
            events.schedule(offsetSeconds, () -> sendCall(traffic));
        }
        advanceTime(seconds);
        return traffic;
    }

    private void sendCall(Traffic traffic) {
        Selection selection = balancer.select(RequestContext.keyed("k" + random.nextInt(5_000)));
        int instance = Integer.parseInt(selection.instance().id().substring(1));
        int response = status.applyAsInt(instance);
        double latency = switch (response) {
            case 200 -> enqueue(instance);
            case HANGS -> Double.POSITIVE_INFINITY;
            default -> 0.001;
        };
        Outcome outcome = latency > timeLimit ? timeLimitOutcome : Outcome.ofStatus(response);
        traffic.instances.add(instance);
        traffic.totalLatency += Math.min(latency, timeLimit);
        events.schedule(Math.min(latency, timeLimit), () -> {
            traffic.failures += outcome == Outcome.SUCCESS ? 0 : 1;
            selection.complete(outcome);
        });
    }

    /** Returns the latency of a request. An instance also works on requests whose caller has given up. */
    private double enqueue(int instance) {
        PriorityQueue<Double> freeTimes = workerFreeTimes.computeIfAbsent(
                instance, key -> new PriorityQueue<>(Collections.nCopies(workers, 0.0)));
        double end = Math.max(events.now(), freeTimes.remove()) + serviceTime.applyAsDouble(instance);
        freeTimes.add(end);
        return end - events.now();
    }

    double now() {
        return events.now();
    }

    void advanceTime(double seconds) {
        events.advanceTime(seconds);
    }

    String explanation() {
        return balancer.explain(RequestContext.empty()).toString();
    }

    @Override
    public void onInstanceEjected(InstanceEjectedEvent event) {
        ejections.add(event);
        ejectionTimes.put(event.instance().id(), events.now());
    }

    @Override
    public void onInstanceReturned(InstanceReturnedEvent event) {
        ejectedSeconds.add(events.now() - ejectionTimes.remove(event.instance().id()));
    }

    @Override
    public void onInstanceHealthChanged(InstanceHealthChangedEvent event) {
        healthEvents.add(event);
    }

    private void tick() {
        balancer.tick();
        events.schedule(tickInterval, this::tick);
    }
}
