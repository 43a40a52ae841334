package io.rollcall.loadbalancer.internal.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Seeds;
import io.rollcall.Statistics;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AliasTableTest {
    @Seeds(50)
    void drawsByWeight(Seeds.Generator generator) {
        double[] weights = IntStream.range(0, generator.between(2, 40))
                .mapToDouble(i -> generator.between(1, 100))
                .toArray();
        AliasTable table = AliasTable.of(weights);
        SplittableRandom random = new SplittableRandom(generator.seed());
        long[] counts = new long[weights.length];
        for (int i = 0; i < 50_000; i++) {
            counts[table.indexFor(random.nextLong() >>> 32)]++;
        }

        Statistics.assertFits(counts, weights);
    }

    @Seeds(200)
    void neverDrawsWeightZero(Seeds.Generator generator) {
        double[] weights = IntStream.range(0, 30)
                .mapToDouble(i -> generator.nextBoolean() ? 0 : generator.between(1, 7) / 7.0)
                .toArray();
        weights[generator.between(0, 29)] = 1;
        AliasTable table = AliasTable.of(weights);

        for (long column = 0; column < 30; column++) {
            long firstBits = (column << 32) / 30 + 1;
            long lastBits = ((column + 1) << 32) / 30 - 1;
            assertThat(weights[table.indexFor(firstBits)])
                    .as(Arrays.toString(weights))
                    .isPositive();
            assertThat(weights[table.indexFor(lastBits)]).isPositive();
        }
    }

    @Test
    void alwaysPicksOnlyEntry() {
        AliasTable table = AliasTable.of(new double[] {3});

        assertThat(table.indexFor(0)).isZero();
        assertThat(table.indexFor(0xffff_ffffL)).isZero();
    }
}
