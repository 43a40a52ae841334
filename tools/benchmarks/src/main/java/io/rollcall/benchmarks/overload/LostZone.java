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
    private static final int IN_ZONE = 3;
    private static final int INSTANCES = IN_ZONE * ZONES.size();
    private static final int ROUNDS = 3;
    private static final Duration TURN = Duration.ofSeconds(5);
    /**
     * How long an overloaded instance needs to work through its queue. The queue still contains requests whose callers
     * have already timed out.
     */
    private static final Duration BACKLOG = Duration.ofSeconds(3);

    private static final double PER_SECOND = 0.4 * INSTANCES * Instance.CAPACITY;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        Traffic traffic = new Traffic(PER_SECOND, TURN);
        Map<Integer, String> zones = new ConcurrentHashMap<>();
        try (Fleet fleet = Fleet.warm(INSTANCES, new Work(0))) {
            List<Integer> ports = fleet.ports();
            ports.forEach(port -> zones.put(port, ZONES.get(ports.indexOf(port) / IN_ZONE)));
            List<Callers> all = Callers.all(zones);
            Callers rollcall = all.get(0);
            rollcall.update(ports);
            traffic.run(rollcall.calls(), outcomes());
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(95, "bytes that stay in their zone", rollcall.percentThatStays(), "%"));
            fleet.kill(ports.subList(1, IN_ZONE));
            all.forEach(callers -> callers.update(fleet.ports()));
            for (int round = 1; round <= ROUNDS; round++) {
                for (Callers callers : all) {
                    traffic.run(callers.calls(), callers.outcomes);
                    Delay.of(BACKLOG);
                }
                progress.accept("zones: round " + round + " of " + ROUNDS);
            }
            all.forEach(callers -> values.addAll(callers.values()));
            values.addAll(emptied(fleet, rollcall, traffic, zones));
            all.forEach(Callers::close);
            return values;
        }
    }

    /**
     * Kills the first zone's last instance under load, and deregisters the instance after a delay. Then adds three new
     * instances to the zone.
     */
    private static List<MeasuredValue> emptied(
            Fleet fleet, Callers rollcall, Traffic traffic, Map<Integer, String> zones) throws Exception {
        List<Traffic.Outcome> empty = outcomes();
        Future<?> calls = Traffic.THREADS.submit(() -> {
            traffic.run(rollcall.calls(), empty);
            return null;
        });
        fleet.kill(fleet.ports().subList(0, 1));
        calls.get();
        rollcall.update(fleet.ports());
        traffic.run(rollcall.calls(), empty);
        List<Integer> joined = new ArrayList<>();
        for (int i = 0; i < IN_ZONE; i++) {
            joined.add(fleet.add());
            zones.put(joined.get(i), ZONES.get(0));
        }
        rollcall.update(fleet.ports());
        List<Traffic.Outcome> returned = outcomes();
        traffic.run(rollcall.calls(), returned);
        double received = 0;
        for (int port : joined) {
            received += Counts.of(port).first();
        }
        Traffic.Outcome after = Traffic.Outcome.of(returned);
        int failed = Traffic.Outcome.of(empty).failed() + after.failed();
        return List.of(
                atMost(0, "a zone is empty, then returns: failed calls", failed, ""),
                atMost(34, "share of all calls after the zone returns", 100 * received / after.calls(), "%"));
    }

    private static List<Traffic.Outcome> outcomes() {
        return ZONES.stream().map(zone -> new Traffic.Outcome()).toList();
    }

    /** A group of callers that use the same load balancer, with one caller in each zone. */
    private record Callers(String name, List<Caller> inZones, List<Traffic.Outcome> outcomes) {
        /** Returns the callers for Rollcall and for the other libraries in this build. */
        static List<Callers> all(Map<Integer, String> zones) {
            Map<String, List<Caller>> all = new LinkedHashMap<>();
            for (String zone : ZONES) {
                all.computeIfAbsent("Rollcall", first -> new ArrayList<>()).add(new RollcallCaller(zone, zones));
                ServiceLoader.load(Picker.Provider.class)
                        .forEach(provider -> provider.pickersIn(zone, zones)
                                .forEach((name, picker) -> all.computeIfAbsent(name, first -> new ArrayList<>())
                                        .add(new PickingCaller(name, picker))));
            }
            return all.entrySet().stream()
                    .map(kind -> new Callers(kind.getKey(), kind.getValue(), LostZone.outcomes()))
                    .toList();
        }

        void update(List<Integer> ports) {
            inZones.forEach(caller -> caller.update(ports));
        }

        List<Traffic.Call> calls() {
            return inZones.stream()
                    .<Traffic.Call>map(caller -> () -> caller.call(Instance.WAITING))
                    .toList();
        }

        double percentThatStays() {
            Counts bytes = new Counts(0, 0);
            for (Caller caller : inZones) {
                bytes = bytes.plus(((RollcallCaller) caller).bytes());
            }
            return 100.0 * bytes.first() / bytes.second();
        }

        List<MeasuredValue> values() {
            Traffic.Outcome others = Traffic.Outcome.of(outcomes.subList(1, outcomes.size()));
            MeasuredValue slower = reported(
                            "p99 after losing 2 of 3 instances: " + name,
                            outcomes.get(0).served().millis(0.99),
                            "ms")
                    .over(others.served().millis(0.99));
            boolean own = inZones.get(0) instanceof RollcallCaller;
            return List.of(
                    own ? slower.atMost(1.2) : slower,
                    reported(
                            "failed calls after losing 2 of 3 instances: " + name,
                            outcomes.get(0).failed(),
                            ""));
        }

        void close() {
            inZones.forEach(Caller::close);
        }
    }
}
