package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.InstanceScores;
import io.rollcall.loadbalancer.internal.candidate.Score;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.time.TimeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Tracks one kind of bad call, such as a failure, and how often the peers have such calls. The peers are the
 * better-performing instances of the service. This class converts each call into evidence for a {@link Score}, as
 * described in {@link HealthScores}.
 *
 * <p><em>Concurrency:</em> any thread may record calls, and the rates are updated without a lock. A race loses only one
 * sample. As long as all calls are good, no field is written. {@link #decay} runs under the balancer's lock.
 */
final class Symptom {
    /** The minimum bad-call rate that is assumed for the peers. */
    private static final double RARE = 0.01;
    /**
     * The window sizes for the peers' bad-call rate. Short windows detect outages early. Long ones detect rare errors.
     */
    private static final int[] WINDOWS = {12, 64, 256};

    private static final int RECENT_CALLS = 8;
    /**
     * The peers' rates are reset after this many consecutive bad calls to non-peers. The reset happens only if some
     * peer has no bad calls.
     */
    private static final int MAX_UNSAMPLED = 16;

    private final Function<InstanceScores, Score> scoreOf;
    private final String verb;
    private final TimeSource clock;
    private final double[] rates = new double[WINDOWS.length];
    /** The average number of recent bad calls per instance. Instances at or below this average count as peers. */
    private volatile double averageBad;

    private volatile boolean hasCleanPeer;
    private int unsampled;

    /**
     * Creates a symptom.
     *
     * @param verb describes bad calls in explanations, for example {@code failed}
     */
    Symptom(Function<InstanceScores, Score> scoreOf, String verb, TimeSource clock) {
        this.scoreOf = scoreOf;
        this.verb = verb;
        this.clock = clock;
    }

    /**
     * Adds the log-likelihood ratio of a call to {@code score}. The ratio tests whether this instance has bad results
     * for at least 25% of the calls that its peers would handle well. If the instance's recent bad-call rate is higher,
     * the test uses that rate instead.
     *
     * @param severe if true and the peers have no bad calls, a bad call counts double and undoes the score's decay
     */
    public void note(Score score, boolean bad, boolean severe, double overlapNanos) {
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

    /** Records a call for a symptom that counts only after about 12 consecutive bad calls. */
    void noteRun(Score score, boolean bad, double overlapNanos) {
        sample(score, bad);
        if (bad || !score.isClean()) {
            double evidence = bad ? -log2(Math.max(0.25, peerRate())) / 3 : 0;
            score.add(bad, evidence, overlapNanos, clock.nanoTime());
            score.lower(0, bad ? Score.MAX : 0);
        }
    }

    /**
     * Updates the peers' bad-call rate if the call went to a peer. A routing preference can keep all calls away from
     * the peers. The peers' rate then reflects only the early failures of instances that are now degraded. In that case
     * the rate is reset, because it would hide further failures permanently.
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
     * Returns the peers' bad-call rate, which is the highest rate of all windows. The shorter windows ignore up to two
     * bad calls, because those calls may come from an instance that has only just degraded. The shortest window also
     * caps the result, so that a past outage is soon forgotten.
     */
    private double peerRate() {
        double rate = rates[2];
        rate = Math.max(rate, rates[1] - 1.5 / WINDOWS[1]);
        rate = Math.max(rate, (rates[0] * WINDOWS[0] - 2) / (WINDOWS[0] - 2));
        return Math.max(RARE, Math.min(rate, Math.min(rates[0] + 0.3, 1 - RARE)));
    }

    /**
     * Lowers all scores by {@code bits}, or by the best peer's score if that is larger. Each score is also capped at
     * the evidence that its bad calls would provide at the peers' current bad-call rate.
     *
     * @param clean the number of additional peers that have no bad calls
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
    public String describe(InstanceScores health) {
        double rate = peerRate() > RARE ? peerRate() : 0;
        return String.format(
                Locale.ROOT, "%s %s, against %.0f%% at the other instances", scoreOf.apply(health), verb, 100 * rate);
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }
}
