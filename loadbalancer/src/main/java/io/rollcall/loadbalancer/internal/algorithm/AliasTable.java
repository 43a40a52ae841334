package io.rollcall.loadbalancer.internal.algorithm;

/**
 * Draws a weighted random index in constant time, using Walker's alias method with Vose's construction (1991). Each
 * table column has a threshold and an alias index. A random value below the threshold selects the column's own index,
 * and any other value selects the alias. This class is immutable and thread-safe.
 */
public final class AliasTable {
    /** Each entry packs the column's threshold (upper 32 bits) and its alias (lower 32 bits). */
    private final long[] columns;

    private AliasTable(long[] columns) {
        this.columns = columns;
    }

    /**
     * Builds a table in O(n) time.
     *
     * @param weights non-negative weights, of which at least one is positive
     */
    public static AliasTable of(double[] weights) {
        int n = weights.length;
        double[] share = new double[n];
        double sum = 0;
        for (double weight : weights) {
            sum += weight;
        }
        int[] work = new int[n];
        int small = 0;
        int large = n;
        for (int i = 0; i < n; i++) {
            share[i] = weights[i] * n / sum;
            if (share[i] < 1) {
                work[small++] = i;
            } else {
                work[--large] = i;
            }
        }
        long[] columns = new long[n];
        while (small > 0 && large < n) {
            int poor = work[--small];
            int rich = work[large];
            columns[poor] = column(share[poor], rich);
            share[rich] -= 1 - share[poor];
            if (share[rich] < 1) {
                large++;
                work[small++] = rich;
            }
        }
        while (large < n) {
            int full = work[large++];
            columns[full] = column(1, full);
        }
        while (small > 0) {
            // Only rounding errors can leave entries here. Give each entry its own column, unless its weight is 0.
            int full = work[--small];
            columns[full] = weights[full] > 0 ? column(1, full) : column(0, heaviest(weights));
        }
        return new AliasTable(columns);
    }

    /**
     * Maps 32 random bits to an index.
     *
     * @param bits32 a uniform random number from 0 to 2^32 - 1
     */
    public int at(long bits32) {
        long column32 = bits32 * columns.length;
        int own = (int) (column32 >>> 32);
        long column = columns[own];
        int alias = (int) column;
        long threshold = column >>> 32;
        return Branchless.selectIfLess(column32 & 0xffff_ffffL, threshold, own, alias);
    }

    /**
     * Packs a threshold and an alias into one long. A threshold of 100% does not fit into 32 bits. A column that should
     * always select its own index must therefore pass that index as the alias.
     */
    private static long column(double share, int alias) {
        long threshold = share >= 1 ? 0xffff_ffffL : Math.round(share * 0x1p32);
        return Math.min(threshold, 0xffff_ffffL) << 32 | alias;
    }

    private static int heaviest(double[] weights) {
        int heaviest = 0;
        for (int i = 1; i < weights.length; i++) {
            heaviest = weights[i] > weights[heaviest] ? i : heaviest;
        }
        return heaviest;
    }
}
