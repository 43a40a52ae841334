package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.AliasTable;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The best of a few different candidates drawn at random (Mitzenmacher, 2001); of equals the first drawn, so ties are
 * broken at random. Subclasses decide which of two is better.
 *
 * <p>Unequal weights enter twice: the draw is by weight, and load is divided by the weight. So idle instances share
 * traffic exactly by weight, and busy ones by capacity.
 *
 * <p>An {@linkplain Candidate#isOverloaded overloaded} candidate is taken as often as it is drawn first. It never looks
 * busy, and would win most comparisons. For the same reason, a candidate never wins against a
 * {@linkplain Candidate#reliability more reliable} one that was drawn first.
 *
 * <p>While all are healthy, there is no branch on what is drawn or on which of two is better: both are unpredictable,
 * and a mispredicted branch costs as much as the rest of the pick.
 */
abstract class PowerOfChoices implements Draws {
    static final int DEFAULT_CHOICES = 2;
    private static final int REDRAWS = 3;
    private static final long LOW = 0xffff_ffffL;

    private final Candidate[] all;
    private final int choices;
    private final Randomness random;
    private final @Nullable AliasTable table;
    /** The reliability of each candidate, or NaN if it is overloaded. Null if all are healthy. */
    private final double @Nullable [] reliability;

    PowerOfChoices(Candidates candidates, int choices) {
        this.all = candidates.toArray();
        this.choices = Math.min(choices, all.length);
        this.random = candidates.randomness();
        this.table = candidates.equalWeights() ? null : AliasTable.of(candidates.weights());
        double[] each = Arrays.stream(all)
                .mapToDouble(candidate -> candidate.isOverloaded() ? Double.NaN : candidate.reliability())
                .toArray();
        this.reliability = Arrays.stream(each).allMatch(one -> one == 1) ? null : each;
    }

    static int checkedChoices(int choices) {
        if (choices < 2) {
            throw new IllegalArgumentException("choices: " + choices + " (expected: 2 or more)");
        }
        return choices;
    }

    /** {@code challenger} if it is better than {@code holder}, else {@code holder}. */
    abstract int better(int challenger, int holder);

    final int load(int index) {
        return all[index].load();
    }

    @Override
    public final Candidate pick(RequestContext request) {
        if (choices != 2) {
            return all[choices == 1 ? 0 : bestOfSeveral()];
        }
        long bits = random.bits();
        AliasTable byWeight = table;
        int first = byWeight == null ? spread(bits >>> 32, all.length) : byWeight.at(bits >>> 32);
        int second = byWeight == null ? other(bits & LOW, first) : otherByWeight(byWeight, bits & LOW, first);
        return all[chosen(second, first)];
    }

    private int bestOfSeveral() {
        AliasTable byWeight = table;
        long turned = random.bits();
        int best = byWeight == null ? inArc(0, turned) : byWeight.at(turned & LOW);
        for (int draw = 1; draw < choices; draw++) {
            best = chosen(
                    byWeight == null ? inArc(draw, turned) : otherByWeight(byWeight, random.bits() >>> 32, best), best);
        }
        return best;
    }

    private int chosen(int challenger, int holder) {
        int better = better(challenger, holder);
        return reliability == null || reliability[challenger] >= reliability[holder] ? better : holder;
    }

    /** Any index but {@code taken}: those from there on are one higher. */
    private int other(long bits32, int taken) {
        int drawn = spread(bits32, all.length - 1);
        return drawn + 1 + (drawn - taken >> 31);
    }

    /** Where one has nearly all of the weight, any other is taken. */
    private int otherByWeight(AliasTable byWeight, long bits32, int taken) {
        int drawn = byWeight.at(bits32);
        for (int redraw = 0; drawn == taken && redraw < REDRAWS; redraw++) {
            drawn = byWeight.at(random.bits() >>> 32);
        }
        return drawn == taken ? other(random.bits() & LOW, taken) : drawn;
    }

    /** One of each of as many arcs as there are choices, on a circle turned at random: never the same one twice. */
    private int inArc(int draw, long turned) {
        int n = all.length;
        int from = (int) ((long) draw * n / choices);
        int to = (int) ((draw + 1L) * n / choices);
        int at = spread(turned >>> 32, n) + from + spread(random.bits() & LOW, to - from);
        return at - (n & n - 1 - at >> 31); // less n, if it is beyond the end
    }

    private static int spread(long bits32, int bound) {
        return (int) ((bits32 * bound) >>> 32);
    }

    /** The load of one call on each: the mean weight divided by its own. */
    static double[] perWeight(double[] weights) {
        double mean = Arrays.stream(weights).average().orElse(1);
        return Arrays.stream(weights).map(weight -> mean / weight).toArray();
    }
}
