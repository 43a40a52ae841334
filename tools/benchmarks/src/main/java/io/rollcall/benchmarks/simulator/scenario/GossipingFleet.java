package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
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
    private static final int CHART_PERIODS = 30;
    private static final int SLOW_FLEETS = 20;
    /**
     * The median time until a killed member is first suspected, in protocol periods, with memberlist's timing. This
     * time does not depend on the number of members.
     */
    private static final double SUSPICION_P50_PERIODS = 1.7;
    /**
     * The target for the p99 of the time until another member suspects that a killed member has failed. The target is 6
     * protocol periods plus a margin of 20%. The margin is needed because the p99 is computed from few samples.
     */
    private static final double MAX_SUSPICION_P99_PERIODS = 7.2;

    private static final double BYTES_PER_MEMBER_SECOND = 76;

    private GossipingFleet() {}

    /** Returns the gossip scenarios in execution order. */
    public static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "G1",
                        "detection of killed members",
                        List.of("10-members", "100-members", "1000-members", "5000-members", "10000-members"),
                        true,
                        GossipingFleet::simulateKilledMembers),
                new Scenario(
                        "G2",
                        "slow members: false alarms with and without Lifeguard",
                        List.of("1%-slow", "3%-slow", "5%-slow", "10%-slow"),
                        true,
                        GossipingFleet::simulateSlowMembers));
    }

    private static int parseLeadingNumber(String strategy) {
        return Integer.parseInt(strategy.replaceFirst("[^0-9].*", ""));
    }

    private static Report simulateKilledMembers(String strategy, long seed) {
        int members = parseLeadingNumber(strategy);
        KilledMembers result = KilledMembers.simulate(members, members > 1_000 ? 100 : 400, seed);
        double[] suspicionTimes = sorted(result.detectionTimes());
        double[] disseminationTimes = sorted(result.propagationTimes());
        return new Report(
                List.of(
                        Figure.of("first suspicion p50, periods", percentile(0.5, suspicionTimes))
                                .withGate(Gate.within(0.2, SUSPICION_P50_PERIODS)),
                        Figure.of("first suspicion p99, periods", percentile(0.99, suspicionTimes))
                                .withGate(Gate.atMost(MAX_SUSPICION_P99_PERIODS)),
                        Figure.of("known to all members p50, periods later", percentile(0.5, disseminationTimes))
                                .withGate(Gate.within(0.2, 4 * Math.max(1, Math.log10(members)))),
                        Figure.of("bytes per member per second", result.bytes())
                                .withGate(members >= 100, Gate.within(0.1, BYTES_PER_MEMBER_SECOND)),
                        Figure.of("bytes/s of state exchange", result.exchangeBytes())),
                List.of(
                        new Report.Curve(
                                "killed members that are suspected",
                                "periods after the death",
                                cumulativeShares(suspicionTimes, 8)),
                        new Report.Curve(
                                "killed members that all know",
                                "periods after the suspicion",
                                cumulativeShares(disseminationTimes, CHART_PERIODS))));
    }

    private static Report simulateSlowMembers(String strategy, long seed) {
        SlowMembers swim = SlowMembers.simulate(SLOW_FLEETS, parseLeadingNumber(strategy), false, seed);
        SlowMembers lifeguard = SlowMembers.simulate(SLOW_FLEETS, parseLeadingNumber(strategy), true, seed);
        double swimMedian = percentile(0.5, sorted(swim.detectionTimes()));
        double lifeguardMedian = percentile(0.5, sorted(lifeguard.detectionTimes()));
        return Report.of(List.of(
                Figure.of("false alarms, plain SWIM", swim.falseAlarms()).withGate(Gate.atLeast(1_000)),
                Figure.of("false alarms, Lifeguard", lifeguard.falseAlarms())
                        .withGate(Gate.atMost(swim.falseAlarms() / 50.0)),
                Figure.of("death known p50 s, plain SWIM", swimMedian),
                Figure.of("death known p50 s, Lifeguard", lifeguardMedian).withGate(Gate.atMost(1.1 * swimMedian))));
    }

    private static double[] sorted(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }

    private static double percentile(double quantile, double[] sortedValues) {
        return sortedValues[(int) (quantile * (sortedValues.length - 1))];
    }

    /**
     * Returns the cumulative distribution of the values. Element i of the result is the fraction of values that are at
     * most i, for each i from 0 to {@code max}.
     */
    private static List<Double> cumulativeShares(double[] sortedValues, int max) {
        List<Double> shares = new ArrayList<>();
        IntStream.rangeClosed(0, max)
                .forEach(limit -> shares.add((double) Arrays.stream(sortedValues)
                                .filter(value -> value <= limit)
                                .count()
                        / sortedValues.length));
        return shares;
    }
}
