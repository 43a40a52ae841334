package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.gossip.KilledMembers;
import io.rollcall.gossip.SlowMembers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Scenarios that run the real gossip protocol on a virtual network. These scenarios have no load-balancing strategy.
 * Instead, the "strategy" name specifies the number of members or the percentage of slow members.
 */
public final class GossipingFleet {
    private static final int SECONDS = 30;
    private static final int SLOW_FLEETS = 20;
    /**
     * The median time until a killed member is first suspected, in protocol periods, with memberlist's timing. This
     * time does not depend on the number of members.
     */
    private static final double SUSPECTED = 1.7;
    /**
     * The target for the p99 of the time until another member suspects that a killed member has failed. The target is 6
     * protocol periods plus a margin of 20%. The margin is needed because the p99 is computed from few samples.
     */
    private static final double LATE = 7.2;

    private static final double BYTES_OF_100 = 76;

    private GossipingFleet() {}

    /** Returns the gossip scenarios in execution order. */
    public static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "G1",
                        "detection of killed members",
                        List.of("10-members", "100-members", "1000-members", "5000-members", "10000-members"),
                        true,
                        GossipingFleet::kill),
                new Scenario(
                        "G2",
                        "slow members: false alarms with and without Lifeguard",
                        List.of("1%-slow", "3%-slow", "5%-slow", "10%-slow"),
                        true,
                        GossipingFleet::slowDown));
    }

    private static int number(String strategy) {
        return Integer.parseInt(strategy.replaceFirst("[^0-9].*", ""));
    }

    private static Report kill(String strategy, long seed) {
        int members = number(strategy);
        KilledMembers killed = KilledMembers.in(members, members > 1_000 ? 100 : 400, seed);
        double[] suspected = sorted(killed.suspected());
        double[] known = sorted(killed.known());
        return new Report(
                List.of(
                        Figure.of("first suspicion p50, periods", at(0.5, suspected))
                                .must(Gate.within(0.2, SUSPECTED)),
                        Figure.of("first suspicion p99, periods", at(0.99, suspected))
                                .must(Gate.atMost(LATE)),
                        Figure.of("known to all members p50, periods later", at(0.5, known))
                                .must(Gate.within(0.2, 4 * Math.max(1, Math.log10(members)))),
                        Figure.of("bytes per member per second", killed.bytes())
                                .must(members >= 100, Gate.within(0.1, BYTES_OF_100)),
                        Figure.of("bytes/s of state exchange", killed.exchanged())),
                List.of(
                        new Report.Curve(
                                "killed members that are suspected", "periods after the death", shares(suspected, 8)),
                        new Report.Curve(
                                "killed members that all know",
                                "periods after the suspicion",
                                shares(known, SECONDS))));
    }

    private static Report slowDown(String strategy, long seed) {
        SlowMembers without = SlowMembers.in(SLOW_FLEETS, number(strategy), false, seed);
        SlowMembers with = SlowMembers.in(SLOW_FLEETS, number(strategy), true, seed);
        double usual = at(0.5, sorted(without.noticed()));
        double noticed = at(0.5, sorted(with.noticed()));
        return Report.of(List.of(
                Figure.of("false alarms, plain SWIM", without.falseAlarms()).must(Gate.atLeast(1_000)),
                Figure.of("false alarms, Lifeguard", with.falseAlarms())
                        .must(Gate.atMost(without.falseAlarms() / 50.0)),
                Figure.of("death known p50 s, plain SWIM", usual),
                Figure.of("death known p50 s, Lifeguard", noticed).must(Gate.atMost(1.1 * usual))));
    }

    private static double[] sorted(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }

    private static double at(double share, double[] sorted) {
        return sorted[(int) (share * (sorted.length - 1))];
    }

    /**
     * Returns the cumulative distribution of the values. Element i of the result is the fraction of values that are at
     * most i, for each i from 0 to {@code most}.
     */
    private static List<Double> shares(double[] sorted, int most) {
        List<Double> shares = new ArrayList<>();
        IntStream.rangeClosed(0, most)
                .forEach(limit -> shares.add((double) Arrays.stream(sorted)
                                .filter(value -> value <= limit)
                                .count()
                        / sorted.length));
        return shares;
    }
}
