package io.rollcall.loadbalancer.internal.candidate;

import io.rollcall.loadbalancer.policy.InternalPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.List;
import java.util.Locale;

/**
 * Lowers the share of an instance that fails a few percent of its calls, which is too few for its failure score. Each
 * instance has one object of this class.
 *
 * <p>If all instances are equally good, each failure falls on an instance in proportion to its current traffic. As in a
 * log-rank test, this class compares an instance's observed failures with the failures that are expected by that rule.
 * The test shows that an instance is worse, but not whether the difference matters or still exists. Each failure
 * therefore allows only one more halving, and both calls and time take halvings back.
 *
 * <p><em>Concurrency:</em> any thread may call {@link #recordFailure}, {@link #halvings()} and {@link #describe}. A
 * race loses only one sample. Everything else is used under the balancer's lock.
 */
public final class RareFailures {
    private static final double HALF_LIFE_SECONDS = 120;
    /** The current distribution of the traffic is measured over about this many calls per instance. */
    private static final double RECENT_CALLS = 16;
    /** An instance keeps its share unless it fails at least this many times as often as the other instances. */
    private static final double MIN_RATIO = 2;
    /** The evidence for the first halving. Each further bit halves the share again. */
    private static final double MIN_BITS = 4;

    private static final int MAX_HALVINGS = 4;
    /** This many calls take one halving back, because avoiding under 1% of failures is not worth an uneven load. */
    private static final double CALLS_PER_HALVING = 100;

    /** The calls that completed between the last two ticks. */
    private int newCalls;
    /** The failed calls between the last two ticks. */
    private int newFailures;
    /** A quickly decaying count of calls, which shows the instance's current part of the traffic. */
    private double recentCalls;
    /** A slowly decaying count of failures. */
    private double observedFailures;
    /** The value that {@code observedFailures} would have if all instances failed equally often. */
    private double expectedFailures;
    /** The limit for {@code halvings}. Each failure raises the limit, and calls and time lower it. */
    private double allowedHalvings;
    /** How many times the instance's traffic share should be halved because of rare failures. */
    private volatile int halvings;
    /** The calls since {@code allowedHalvings} was last 0, for explanations. */
    private volatile Episode episode = Episode.NONE;

    private int failures;
    private int failuresAtTick;
    private int callsAtTick;

    public void recordFailure() {
        failures++;
    }

    public int halvings() {
        return halvings;
    }

    /** Returns a clause such as {@code 3.1% of its last 420 calls failed, against 0.0% at the other instances}. */
    public String describe() {
        return episode.describe();
    }

    /**
     * Compares the instances, and updates their halvings.
     *
     * @param callsPerInstance the calls that an average instance has completed since the last tick
     * @param seconds the time since the last tick
     */
    public static void update(
            List<TrackedCandidate> peers,
            ServicePolicy policy,
            boolean hashesKeys,
            double callsPerInstance,
            double seconds) {
        Totals totals = new Totals();
        double callDecay = Math.exp(-callsPerInstance / RECENT_CALLS);
        for (TrackedCandidate peer : peers) {
            of(peer).countCalls(peer.stats(), callDecay);
            totals.addCalls(of(peer));
        }
        if (!isEnabled(policy, hashesKeys)) {
            peers.forEach(peer -> of(peer).reset());
            return;
        }
        double addedFailures = totals.newFailures == 0
                ? 0
                : peers.stream()
                        .mapToDouble(peer -> of(peer).independentFailures(totals))
                        .sum();
        double failuresPerCall = totals.recentCalls > 0 ? addedFailures / totals.recentCalls : 0;
        double failureDecay = Math.pow(0.5, seconds / HALF_LIFE_SECONDS);
        for (TrackedCandidate peer : peers) {
            of(peer).countFailures(totals, failuresPerCall, failureDecay);
            totals.addFailures(of(peer));
        }
        double secondsPerHalving = policy.outlierDetection().maxEjection().toNanos() / 1e9 / 2;
        peers.forEach(peer -> of(peer).updateHalvings(totals, peers.size(), seconds / secondsPerHalving));
    }

    private static RareFailures of(TrackedCandidate candidate) {
        return candidate.stats().health().rareFailures;
    }

    /**
     * Hash keys, routes and {@code sameAs} send different requests to different instances, whose failures are then not
     * comparable.
     */
    private static boolean isEnabled(ServicePolicy policy, boolean hashesKeys) {
        return policy.outlierDetection().isEnabled()
                && !hashesKeys
                && InternalPolicy.requiredComparisons(policy).isEmpty()
                && policy.routes().isEmpty();
    }

    private void countCalls(CandidateStats stats, double decayFactor) {
        newCalls = (int) stats.acceptedCalls() - callsAtTick; // The total is counted modulo 2^32.
        callsAtTick += newCalls;
        newFailures = Math.max(0, failures - failuresAtTick);
        failuresAtTick += newFailures;
        recentCalls = recentCalls * decayFactor + newCalls;
        if (stats.health().failureScore.halvings() > 1) {
            // Frequent failures are left to the failure score, which recovers sooner.
            recentCalls = 0;
            newFailures = 0;
        }
    }

    private void countFailures(Totals totals, double failuresPerCall, double decayFactor) {
        observedFailures = observedFailures * decayFactor + independentFailures(totals);
        expectedFailures = expectedFailures * decayFactor + failuresPerCall * recentCalls;
    }

    /** Returns the instance's new failures. A burst that the other instances do not share counts as one failure. */
    private double independentFailures(Totals totals) {
        double otherRate = (totals.newFailures - newFailures) / Math.max(1, totals.recentCalls - recentCalls);
        return Math.min(newFailures, 1 + MIN_RATIO * otherRate * recentCalls);
    }

    private void updateHalvings(Totals totals, int peerCount, double expiredHalvings) {
        if (allowedHalvings == 0 && newFailures == 0) {
            return;
        }
        double change = newFailures - Math.max(newCalls / CALLS_PER_HALVING, expiredHalvings);
        // The limit is rounded down, so it needs room above the maximum to stay there between two failures.
        allowedHalvings = Math.max(0, Math.min(MAX_HALVINGS + 1, allowedHalvings + change));
        double justifiedHalvings = Math.max(0, Math.min(MAX_HALVINGS, 1 + evidenceBits(totals, peerCount) - MIN_BITS));
        episode = allowedHalvings > 0 ? episode.plus(this, totals.newCalls, totals.newFailures) : Episode.NONE;
        halvings = (int) Math.min(allowedHalvings, justifiedHalvings);
    }

    /** Returns the log-likelihood ratio for the hypothesis that the instance fails more often than its peers. */
    private double evidenceBits(Totals totals, int peerCount) {
        if (observedFailures < 1 || expectedFailures == 0 || expectedFailures >= totals.expectedFailures) {
            return 0;
        }
        // Compare fractions, because the two totals differ after an instance has left.
        double observedPart = observedFailures / totals.observedFailures;
        double expectedPart = expectedFailures / totals.expectedFailures;
        double ownRatio = observedPart / expectedPart;
        double otherRatio = (1 - observedPart) / (1 - expectedPart);
        if (ownRatio < MIN_RATIO * otherRatio) {
            return 0;
        }
        double peerEvidence = otherRatio > 0 ? (totals.observedFailures - observedFailures) * Math.log(otherRatio) : 0;
        // The more instances there are, the likelier it is that one is unlucky (Bonferroni correction).
        return (observedFailures * Math.log(ownRatio) + peerEvidence - Math.log(peerCount)) / Math.log(2);
    }

    /** Discards all evidence against the instance. */
    private void reset() {
        observedFailures = 0;
        expectedFailures = 0;
        allowedHalvings = 0;
        halvings = 0;
        episode = Episode.NONE;
    }

    /** The sums over all instances in one tick. */
    private static final class Totals {
        private long newCalls;
        private long newFailures;
        private double recentCalls;
        private double observedFailures;
        private double expectedFailures;

        void addCalls(RareFailures counts) {
            newCalls += counts.newCalls;
            newFailures += counts.newFailures;
            recentCalls += counts.recentCalls;
        }

        void addFailures(RareFailures counts) {
            observedFailures += counts.observedFailures;
            expectedFailures += counts.expectedFailures;
        }
    }

    /** The calls and failures of one instance and of the other instances during the same period. */
    private record Episode(long calls, long failures, long otherCalls, long otherFailures) {
        static final Episode NONE = new Episode(0, 0, 0, 0);

        /** Adds the new calls and failures of {@code counts}. The totals include that instance. */
        Episode plus(RareFailures counts, long totalCalls, long totalFailures) {
            return new Episode(
                    calls + counts.newCalls,
                    failures + counts.newFailures,
                    otherCalls + totalCalls - counts.newCalls,
                    otherFailures + totalFailures - counts.newFailures);
        }

        String describe() {
            return String.format(
                    Locale.ROOT,
                    "%.1f%% of its last %d calls failed, against %.1f%% at the other instances",
                    100.0 * failures / Math.max(1, calls),
                    calls,
                    100.0 * otherFailures / Math.max(1, otherCalls));
        }
    }
}
