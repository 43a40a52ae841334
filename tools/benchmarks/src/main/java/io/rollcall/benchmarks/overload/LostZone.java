package io.rollcall.benchmarks.overload;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atLeast;
import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Measures how much traffic stays in the caller's zone. Initially, three zones have equal numbers of instances and
 * callers. The first zone then loses two of its three instances. Later, that zone loses its last instance and gets
 * three new instances. The instances have a limited capacity but use little CPU time.
 */
final class LostZone implements Experiment {
    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final int INSTANCES_PER_ZONE = 3;
    private static final int INSTANCES = INSTANCES_PER_ZONE * ZONES.size();
    private static final int ROUNDS = 3;
    private static final Duration TURN_DURATION = Duration.ofSeconds(5);
    /**
     * How long an overloaded instance needs to work through its queue. The queue still contains requests whose callers
     * have already timed out.
     */
    private static final Duration QUEUE_DRAIN_TIME = Duration.ofSeconds(3);

    private static final double CALLS_PER_SECOND = 0.4 * INSTANCES * Instance.CAPACITY;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        Traffic traffic = new Traffic(CALLS_PER_SECOND, TURN_DURATION);
        Map<Integer, String> zones = new ConcurrentHashMap<>();
        try (Fleet fleet = Fleet.startAndWarmUp(INSTANCES, new Work(0))) {
            List<Integer> ports = fleet.ports();
            ports.forEach(port -> zones.put(port, ZONES.get(ports.indexOf(port) / INSTANCES_PER_ZONE)));
            List<Callers> groups = Callers.createAll(zones);
            Callers rollcall = groups.get(0);
            rollcall.update(ports);
            traffic.run(rollcall.calls(), outcomes());
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(95, "bytes that stay in their zone", rollcall.localBytesPercent(), "%"));
            fleet.kill(ports.subList(1, INSTANCES_PER_ZONE));
            groups.forEach(callers -> callers.update(fleet.ports()));
            for (int round = 1; round <= ROUNDS; round++) {
                for (Callers callers : groups) {
                    traffic.run(callers.calls(), callers.outcomes);
                    Delay.sleep(QUEUE_DRAIN_TIME);
                }
                progress.accept("zones: round " + round + " of " + ROUNDS);
            }
            groups.forEach(callers -> values.addAll(callers.values()));
            values.addAll(measureEmptyZone(fleet, rollcall, traffic, zones));
            groups.forEach(Callers::close);
            return values;
        }
    }

    /**
     * Kills the first zone's last instance under load, and deregisters the instance after a delay. Then adds three new
     * instances to the zone.
     */
    private static List<MeasuredValue> measureEmptyZone(
            Fleet fleet, Callers rollcall, Traffic traffic, Map<Integer, String> zones) throws Exception {
        List<Traffic.Outcome> outageOutcomes = outcomes();
        Future<?> calls = Traffic.EXECUTOR.submit(() -> {
            traffic.run(rollcall.calls(), outageOutcomes);
            return null;
        });
        fleet.kill(fleet.ports().subList(0, 1));
        calls.get();
        rollcall.update(fleet.ports());
        traffic.run(rollcall.calls(), outageOutcomes);
        List<Integer> newPorts = new ArrayList<>();
        for (int i = 0; i < INSTANCES_PER_ZONE; i++) {
            newPorts.add(fleet.addInstance());
            zones.put(newPorts.get(i), ZONES.get(0));
        }
        rollcall.update(fleet.ports());
        List<Traffic.Outcome> recoveryOutcomes = outcomes();
        traffic.run(rollcall.calls(), recoveryOutcomes);
        double receivedCalls = 0;
        for (int port : newPorts) {
            receivedCalls += Counts.fetch(port).first();
        }
        Traffic.Outcome recovery = Traffic.Outcome.merge(recoveryOutcomes);
        int failedCalls = Traffic.Outcome.merge(outageOutcomes).failures() + recovery.failures();
        return List.of(
                atMost(0, "a zone is empty, then returns: failed calls", failedCalls, ""),
                atMost(34, "share of all calls after the zone returns", 100 * receivedCalls / recovery.calls(), "%"));
    }

    private static List<Traffic.Outcome> outcomes() {
        return ZONES.stream().map(zone -> new Traffic.Outcome()).toList();
    }

    /** A group of callers that use the same load balancer, with one caller in each zone. */
    private record Callers(String name, List<Caller> members, List<Traffic.Outcome> outcomes) {
        /** Returns the callers for Rollcall and for the other libraries in this build. */
        static List<Callers> createAll(Map<Integer, String> zones) {
            Map<String, List<Caller>> callersByName = new LinkedHashMap<>();
            for (String zone : ZONES) {
                callersByName
                        .computeIfAbsent("Rollcall", key -> new ArrayList<>())
                        .add(new RollcallCaller(zone, zones));
                ServiceLoader.load(Picker.Provider.class)
                        .forEach(provider -> provider.pickersIn(zone, zones)
                                .forEach((name, picker) -> callersByName
                                        .computeIfAbsent(name, key -> new ArrayList<>())
                                        .add(new PickingCaller(name, picker))));
            }
            return callersByName.entrySet().stream()
                    .map(entry -> new Callers(entry.getKey(), entry.getValue(), LostZone.outcomes()))
                    .toList();
        }

        void update(List<Integer> ports) {
            members.forEach(caller -> caller.update(ports));
        }

        List<Traffic.Call> calls() {
            return members.stream()
                    .<Traffic.Call>map(caller -> () -> caller.call(Instance.QUEUEING_PATH))
                    .toList();
        }

        double localBytesPercent() {
            Counts bytes = new Counts(0, 0);
            for (Caller caller : members) {
                bytes = bytes.plus(((RollcallCaller) caller).bytes());
            }
            return 100.0 * bytes.first() / bytes.second();
        }

        List<MeasuredValue> values() {
            Traffic.Outcome otherZones = Traffic.Outcome.merge(outcomes.subList(1, outcomes.size()));
            MeasuredValue p99 = reported(
                            "p99 after losing 2 of 3 instances: " + name,
                            outcomes.get(0).successLatencies().millis(0.99),
                            "ms")
                    .withBaseline(otherZones.successLatencies().millis(0.99));
            boolean isRollcall = members.get(0) instanceof RollcallCaller;
            return List.of(
                    isRollcall ? p99.atMost(1.2) : p99,
                    reported(
                            "failed calls after losing 2 of 3 instances: " + name,
                            outcomes.get(0).failures(),
                            ""));
        }

        void close() {
            members.forEach(Caller::close);
        }
    }
}
