package io.rollcall.loadbalancer.internal.algorithm;

import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Precomputes the order of picks for smooth weighted round-robin. The result is one round, which is an array of indices
 * that repeats forever. Each index appears in proportion to its weight, and its appearances (turns) are spread as
 * evenly as possible.
 *
 * <p>Let r be an index's fraction of the total weight. Turn k of that index (starting at 0) may not come before
 * position k / r. The deadline of that turn is position (k + 1) / r. Each position gets the available turn with the
 * earliest deadline, as in Envoy's earliest-deadline-first scheduler. This algorithm solves the chairman assignment
 * problem (Tijdeman, 1980).
 *
 * <p>After a full round, each index has had exactly as many turns as its weight requires. During a round, an index is
 * always less than one turn ahead of its ideal count.
 *
 * <p>Integer weights are divided by their greatest common divisor, to shorten the round. Fractional weights, and
 * weights that would still make the round too long, are scaled and rounded. The rounding error is at most one turn per
 * index.
 */
public final class Schedule {
    /** The maximum number of turns in one round. */
    public static final int MAX_TURNS = 65_536;
    /** Fractional weights are scaled up so that an average index appears this many times per round. */
    private static final int TURNS_PER_INDEX = 256;

    private Schedule() {}

    /**
     * Returns one round of indices into {@code weights}, computed in O(turns × log n) time.
     *
     * @param weights non-negative weights, of which at least one is positive
     */
    public static int[] of(double[] weights) {
        int[] turns = countTurns(weights);
        int length = Arrays.stream(turns).sum();
        int[] round = new int[length];
        int[] firstOpening = new int[length];
        int[] nextOpening = new int[turns.length];
        Arrays.fill(firstOpening, -1);
        int[] usedTurns = new int[turns.length];
        Queue<Turn> openTurns = new PriorityQueue<>();
        for (int i = turns.length - 1; i >= 0; i--) {
            if (turns[i] > 0) {
                nextOpening[i] = firstOpening[0];
                firstOpening[0] = i;
            }
        }
        for (int position = 0; position < length; position++) {
            for (int i = firstOpening[position]; i >= 0; i = nextOpening[i]) {
                openTurns.add(new Turn(i, (usedTurns[i] + 1) / (double) turns[i]));
            }
            int i = openTurns.remove().index;
            round[position] = i;
            if (++usedTurns[i] < turns[i]) {
                int opening = (int) (((long) usedTurns[i] * length + turns[i] - 1) / turns[i]);
                opening = Math.max(opening, position + 1);
                nextOpening[i] = firstOpening[opening];
                firstOpening[opening] = i;
            }
        }
        return round;
    }

    /** Converts the weights to the number of turns that each index gets per round. */
    private static int[] countTurns(double[] weights) {
        double sum = Arrays.stream(weights).sum();
        boolean areIntegers = Arrays.stream(weights).allMatch(w -> w == Math.rint(w));
        if (areIntegers) {
            long divisor = Arrays.stream(weights).mapToLong(w -> (long) w).reduce(0, Schedule::gcd);
            if (sum / divisor <= MAX_TURNS) {
                return Arrays.stream(weights)
                        .mapToInt(w -> (int) ((long) w / divisor))
                        .toArray();
            }
        }
        double targetLength = areIntegers ? MAX_TURNS : Math.min(MAX_TURNS, (double) TURNS_PER_INDEX * weights.length);
        double scale = Math.max(weights.length, targetLength - weights.length) / sum;
        return Arrays.stream(weights)
                .mapToInt(w -> w == 0 ? 0 : Math.max(1, (int) Math.round(w * scale)))
                .toArray();
    }

    private static long gcd(long a, long b) {
        return b == 0 ? a : gcd(b, a % b);
    }

    /** An available turn. Turns are ordered by deadline, and then by index. */
    private record Turn(int index, double deadline) implements Comparable<Turn> {
        @Override
        public int compareTo(Turn other) {
            int order = Double.compare(deadline, other.deadline);
            return order != 0 ? order : Integer.compare(index, other.index);
        }
    }
}
