package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.algorithm.AliasTable;
import io.rollcall.loadbalancer.internal.candidate.InstanceScores;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The candidates of a pool grouped by zone, and each zone's share of this client's traffic. */
record Zones(Map<String, List<TrackedCandidate>> candidates, Map<String, Double> shares) {
    private static final int DRAW_BITS = 53;

    public static Zones of(Locality locality, List<TrackedCandidate> candidates, CallerFleet callers) {
        Map<String, List<TrackedCandidate>> candidatesByZone = candidates.stream()
                .collect(Collectors.groupingBy(
                        c -> Objects.toString(c.instance().zone(), ""), TreeMap::new, Collectors.toList()));
        Map<String, Double> capacity = new TreeMap<>();
        candidatesByZone.forEach((zone, members) ->
                capacity.put(zone, members.stream().mapToDouble(Zones::capacity).sum()));
        return new Zones(candidatesByZone, ZoneSpill.shares(locality, capacity, callers.zoneShares()));
    }

    /**
     * Returns the candidate's weight without the penalty for slow responses. Instances in remote zones always respond
     * more slowly, and that must not reduce a zone's capacity.
     */
    private static double capacity(TrackedCandidate candidate) {
        InstanceScores health = candidate.stats().health();
        return candidate.weight() * health.reliability() / health.share();
    }

    /**
     * Returns a picker that selects a zone at random, weighted by traffic share, and delegates to that zone's picker.
     */
    Picker compilePicker(Randomness randomness, BiFunction<String, List<TrackedCandidate>, Picker> compiler) {
        List<String> names = shares.keySet().stream().sorted().toList();
        Picker[] pickers = names.stream()
                .map(zone -> compiler.apply(zone, candidates.getOrDefault(zone, List.of())))
                .toArray(Picker[]::new);
        if (pickers.length == 1) {
            return pickers[0];
        }
        double[] zoneShares = names.stream()
                .mapToDouble(zone -> shares.getOrDefault(zone, 0.0))
                .toArray();
        int mainZone = IntStream.range(0, zoneShares.length)
                .boxed()
                .max(Comparator.comparingDouble(zone -> zoneShares[zone]))
                .orElseThrow();
        return createZonePicker(
                pickers[mainZone],
                zoneShares[mainZone],
                pickers,
                AliasTable.of(copyWithZeroAt(mainZone, zoneShares)),
                randomness);
    }

    /**
     * Returns a picker that first decides whether to use the zone with the most traffic. That decision usually has the
     * same result, so the CPU predicts the branch well.
     */
    private static Picker createZonePicker(
            Picker mainPicker, double share, Picker[] pickers, AliasTable otherZones, Randomness randomness) {
        long bound = (long) (share * (1L << DRAW_BITS));
        return new Picker() {
            @Override
            public Candidate pick(RequestContext request) {
                return randomness.nextLong() >>> Long.SIZE - DRAW_BITS < bound
                        ? mainPicker.pick(request)
                        : pickers[otherZones.indexFor(randomness.nextLong() >>> 32)].pick(request);
            }

            @Override
            public Candidate peek(RequestContext request) {
                return randomness.nextLong() >>> Long.SIZE - DRAW_BITS < bound
                        ? mainPicker.peek(request)
                        : pickers[otherZones.indexFor(randomness.nextLong() >>> 32)].peek(request);
            }

            @Override
            public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
                Candidate alternative = mainPicker.pickOther(request, tried);
                for (int i = 0; alternative == null && i < pickers.length; i++) {
                    alternative = pickers[i].pickOther(request, tried);
                }
                return alternative;
            }
        };
    }

    private static double[] copyWithZeroAt(int index, double[] shares) {
        double[] otherShares = shares.clone();
        otherShares[index] = 0;
        return otherShares;
    }

    @Override
    public String toString() {
        return shares.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(e -> String.format(Locale.ROOT, "%s %.0f %%", e.getKey(), 100 * e.getValue()))
                .collect(Collectors.joining(", "));
    }
}
