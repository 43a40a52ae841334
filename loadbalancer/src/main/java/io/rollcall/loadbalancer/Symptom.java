package io.rollcall.loadbalancer;

import io.rollcall.time.TimeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * One way in which a call can be bad, and how often that happens at the better instances of a service, the peers. It
 * turns calls into evidence for a {@link Score}; see {@link HealthScores}.
 *
 * <p><em>Concurrency:</em> any thread notes calls, without a lock on the rates: a race only loses one sample. Nothing
 * is written while all calls are good. {@link #decay} runs under the balancer's lock.
 */
final class Symptom {
    /** The rate that is assumed for peers that have no bad calls. */
    private static final double RARE = 0.01;
    /** The numbers of calls over which the peers' rate is averaged: to see an outage early, and rare errors at all. */
    private static final int[] WINDOWS = {12, 64, 256};

    private static final int RECENT_CALLS = 8;
    /** After so many consecutive bad calls, none of them to a peer, the rate is forgotten if a peer is clean. */
    private static final int MAX_UNSAMPLED = 16;

    private final Function<InstanceScores, Score> scoreOf;
    private final String verb;
    private final TimeSource clock;
    private final double[] rates = new double[WINDOWS.length];
    /** An instance is a peer if no more of its recent calls were bad than this average. */
    private volatile double averageBad;

    private volatile boolean hasCleanPeer;
    private int unsampled;

    /** @param verb what bad calls did, for explanations: {@code failed} */
    Symptom(Function<InstanceScores, Score> scoreOf, String verb, TimeSource clock) {
        this.scoreOf = scoreOf;
        this.verb = verb;
        this.clock = clock;
    }

    /**
     * Adds the log-likelihood ratio of a call to {@code score}. The hypothesis is that at least 25% of the calls that
     * are good at the peers are bad here, or as many as recently were.
     *
     * @param severe whether a bad call counts double if the peers have none, however long ago the previous one was
     */
    void note(Score score, boolean bad, boolean severe, double overlapNanos) {
        if (bad || !score.isClean()) {
            double peers = peerRate();
            double recent = (score.badOfLast(RECENT_CALLS) + 0.5) / (RECENT_CALLS + 1);
            double own = Math.max(recent, peers + (1 - peers) / 4);
            boolean doubled = bad && severe && peers == RARE;
            double evidence = bad ? log2(own / peers) * (doubled ? 2 : 1) : log2((1 - own) / (1 - peers));
            sample(score, bad);
            score.add(bad, evidence, overlapNanos, clock.nanoTime());
            if (doubled) {
                score.restoreRun();
            }
        } else {
            sample(score, false);
        }
    }

    /** Notes a call for a symptom that counts only in an unbroken run, of about 12 calls or more. */
    void noteRun(Score score, boolean bad, double overlapNanos) {
        sample(score, bad);
        if (bad || !score.isClean()) {
            double evidence = bad ? -log2(Math.max(0.25, peerRate())) / 3 : 0;
            score.add(bad, evidence, overlapNanos, clock.nanoTime());
            score.lower(0, bad ? Score.MAX : 0);
        }
    }

    /**
     * Counts a call toward the peers' rate, if its instance is one of them. If a preference keeps all calls away from
     * the peers, the rate comes from the first bad calls of the suspects, and must not excuse them forever.
     */
    void sample(Score score, boolean bad) {
        boolean matters = bad || rates[WINDOWS.length - 1] > RARE / 10;
        if (!matters) {
            return;
        }
        boolean isPeer = score.badOfLast(RECENT_CALLS) <= averageBad && score.halvings() == 0;
        unsampled = bad && !isPeer && hasCleanPeer ? unsampled + 1 : 0;
        if (unsampled >= MAX_UNSAMPLED) {
            Arrays.fill(rates, 0);
            unsampled = 0;
        } else if (isPeer) {
            for (int i = 0; i < WINDOWS.length; i++) {
                rates[i] += ((bad ? 1 : 0) - rates[i]) / WINDOWS[i];
            }
        }
    }

    /**
     * Returns the highest of the averages. Each window discounts one or two bad calls, which may be the first ones of
     * the suspects themselves. The shortest window limits the others, so that a past outage is soon forgotten.
     */
    private double peerRate() {
        double rate = rates[2];
        rate = Math.max(rate, rates[1] - 1.5 / WINDOWS[1]);
        rate = Math.max(rate, (rates[0] * WINDOWS[0] - 2) / (WINDOWS[0] - 2));
        return Math.max(RARE, Math.min(rate, Math.min(rates[0] + 0.3, 1 - RARE)));
    }

    /**
     * Lowers all scores by {@code bits}, or by more, so that the best of {@code peers} has none. No score stays above
     * what the instance's bad calls prove at the peers' present rate, which may have risen since they were counted.
     *
     * @param clean the number of further peers, which have no bad calls
     */
    void decay(List<TrackedCandidate> all, List<TrackedCandidate> peers, int clean, double bits) {
        double best = clean > 0 || peers.isEmpty() ? 0 : Score.MAX;
        long bad = 0;
        for (TrackedCandidate peer : peers) {
            Score score = scoreOf.apply(peer.stats().health());
            best = Math.min(best, score.bits());
            bad += score.badOfLast(RECENT_CALLS);
        }
        averageBad = (double) bad / Math.max(1, peers.size() + clean);
        hasCleanPeer = clean > 0;
        double rate = peerRate();
        double perBadCall = rate > RARE ? -log2(rate) : Score.MAX;
        long now = clock.nanoTime();
        for (TrackedCandidate candidate : all) {
            Score score = scoreOf.apply(candidate.stats().health());
            score.forgetIfIdle(now);
            score.lower(Math.max(best, bits), score.badOfLast(Integer.SIZE) * perBadCall);
        }
    }

    boolean applies(InstanceScores health) {
        return scoreOf.apply(health).halvings() > 0;
    }

    /** Returns a clause such as {@code 18 of its last 20 calls failed, against 0% at the other instances}. */
    String describe(InstanceScores health) {
        double rate = peerRate() > RARE ? peerRate() : 0;
        return String.format(
                Locale.ROOT, "%s %s, against %.0f%% at the other instances", scoreOf.apply(health), verb, 100 * rate);
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }
}
