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
        double[] shares = new double[n];
        double sum = 0;
        for (double weight : weights) {
            sum += weight;
        }
        int[] worklist = new int[n];
        int smallCount = 0;
        int largeStart = n;
        for (int i = 0; i < n; i++) {
            shares[i] = weights[i] * n / sum;
            if (shares[i] < 1) {
                worklist[smallCount++] = i;
            } else {
                worklist[--largeStart] = i;
            }
        }
        long[] columns = new long[n];
        while (smallCount > 0 && largeStart < n) {
            int smallIndex = worklist[--smallCount];
            int largeIndex = worklist[largeStart];
            columns[smallIndex] = packColumn(shares[smallIndex], largeIndex);
            shares[largeIndex] -= 1 - shares[smallIndex];
            if (shares[largeIndex] < 1) {
                largeStart++;
                worklist[smallCount++] = largeIndex;
            }
        }
        while (largeStart < n) {
            int index = worklist[largeStart++];
            columns[index] = packColumn(1, index);
        }
        while (smallCount > 0) {
            // Only rounding errors can leave entries here. Give each entry its own column, unless its weight is 0.
            int index = worklist[--smallCount];
            columns[index] = weights[index] > 0 ? packColumn(1, index) : packColumn(0, indexOfMax(weights));
        }
        return new AliasTable(columns);
    }

    /**
     * Maps 32 random bits to an index.
     *
     * @param bits32 a uniform random number from 0 to 2^32 - 1
     */
    public int indexFor(long bits32) {
        long column32 = bits32 * columns.length;
        int index = (int) (column32 >>> 32);
        long column = columns[index];
        int alias = (int) column;
        long threshold = column >>> 32;
        return Branchless.selectIfLess(column32 & 0xffff_ffffL, threshold, index, alias);
    }

    /**
     * Packs a threshold and an alias into one long. A threshold of 100% does not fit into 32 bits. A column that should
     * always select its own index must therefore pass that index as the alias.
     */
    private static long packColumn(double share, int alias) {
        long threshold = share >= 1 ? 0xffff_ffffL : Math.round(share * 0x1p32);
        return Math.min(threshold, 0xffff_ffffL) << 32 | alias;
    }

    private static int indexOfMax(double[] weights) {
        int maxIndex = 0;
        for (int i = 1; i < weights.length; i++) {
            maxIndex = weights[i] > weights[maxIndex] ? i : maxIndex;
        }
        return maxIndex;
    }
}
