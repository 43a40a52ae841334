package io.rollcall.loadbalancer.internal.algorithm;

import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Precomputes one round of smooth weighted round-robin. Each index appears in proportion to its weight, and its turns
 * are spread as evenly as possible.
 *
 * <p>Let r be an index's fraction of the total weight. Turn k of that index (starting at 0) becomes available at
 * position k / r, and its deadline is position (k + 1) / r. The available turn with the earliest deadline goes first,
 * as in Envoy's earliest-deadline-first scheduler. This algorithm solves the chairman assignment problem (Tijdeman,
 * 1980). After a full round, each index has had exactly its share of the turns. During a round, no index gets a whole
 * turn ahead of its share.
 *
 * <p>Integer weights are divided by their greatest common divisor. If the round is still too long, or the weights are
 * fractional, the weights are scaled and rounded. The rounding error is at most one turn per index.
 */
public final class Schedule {
    /** The maximum number of turns in one round. */
    public static final int LONGEST = 65_536;
    /** The average number of turns per index if the weights are fractional. */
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
