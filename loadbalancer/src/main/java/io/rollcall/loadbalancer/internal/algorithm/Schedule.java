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
    public static final int LONGEST = 65_536;
    /** Fractional weights are scaled up so that an average index appears this many times per round. */
    private static final int FINE = 256;

    private Schedule() {}

    /**
     * Returns one round of indices into {@code weights}, computed in O(turns × log n) time.
     *
     * @param weights non-negative weights, of which at least one is positive
     */
    public static int[] of(double[] weights) {
        int[] turns = turns(weights);
        int length = Arrays.stream(turns).sum();
        int[] round = new int[length];
        int[] firstOpening = new int[length];
        int[] nextOpening = new int[turns.length];
        Arrays.fill(firstOpening, -1);
        int[] taken = new int[turns.length];
        Queue<Turn> open = new PriorityQueue<>();
        for (int i = turns.length - 1; i >= 0; i--) {
            if (turns[i] > 0) {
                nextOpening[i] = firstOpening[0];
                firstOpening[0] = i;
            }
        }
        for (int at = 0; at < length; at++) {
            for (int i = firstOpening[at]; i >= 0; i = nextOpening[i]) {
                open.add(new Turn(i, (taken[i] + 1) / (double) turns[i]));
            }
            int i = open.remove().index;
            round[at] = i;
            if (++taken[i] < turns[i]) {
                int opens = (int) (((long) taken[i] * length + turns[i] - 1) / turns[i]);
                opens = Math.max(opens, at + 1);
                nextOpening[i] = firstOpening[opens];
                firstOpening[opens] = i;
            }
        }
        return round;
    }

    /** Converts the weights to the number of turns that each index gets per round. */
    private static int[] turns(double[] weights) {
        double sum = Arrays.stream(weights).sum();
        boolean whole = Arrays.stream(weights).allMatch(w -> w == Math.rint(w));
        if (whole) {
            long divisor = Arrays.stream(weights).mapToLong(w -> (long) w).reduce(0, Schedule::gcd);
            if (sum / divisor <= LONGEST) {
                return Arrays.stream(weights)
                        .mapToInt(w -> (int) ((long) w / divisor))
                        .toArray();
            }
        }
        double wanted = whole ? LONGEST : Math.min(LONGEST, (double) FINE * weights.length);
        double scale = Math.max(weights.length, wanted - weights.length) / sum;
        return Arrays.stream(weights)
                .mapToInt(w -> w == 0 ? 0 : Math.max(1, (int) Math.round(w * scale)))
                .toArray();
    }

    private static long gcd(long a, long b) {
        return b == 0 ? a : gcd(b, a % b);
    }

    /** An available turn. Turns are ordered by deadline, and then by index. */
    private record Turn(int index, double due) implements Comparable<Turn> {
        @Override
        public int compareTo(Turn other) {
            int order = Double.compare(due, other.due);
            return order != 0 ? order : Integer.compare(index, other.index);
        }
    }
}
