package io.rollcall.loadbalancer.internal.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Seeds;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    @Test
    void spreadsTurnsOfHighWeightEntry() {
        assertThat(Schedule.of(new double[] {5, 1, 1})).containsExactly(0, 1, 0, 0, 2, 0, 0);
        assertThat(Schedule.of(new double[] {1, 1})).containsExactly(0, 1);
        assertThat(Schedule.of(new double[] {90, 10})).hasSize(10).containsOnlyOnce(1);
    }

    @Test
    void interleavesOneHighWeightWithManyLowWeights() {
        double[] weights = new double[1_001];
        Arrays.fill(weights, 1);
        weights[0] = 1_000;
        int[] round = Schedule.of(weights);

        assertThat(IntStream.range(0, round.length).filter(position -> round[position] == 0))
                .hasSize(1_000)
                .allMatch(position -> position % 2 == 0);
    }

    @Seeds(200)
    void staysCloseToSharesAtEveryTurnAndEndsExactly(Seeds.Generator generator) {
        double[] weights = randomIntegerWeights(generator);
        double sum = Arrays.stream(weights).sum();
        int[] round = Schedule.of(weights);
        int[] turns = new int[weights.length];
        double maxLead = 0;
        double maxLag = 0;
        for (int position = 0; position < round.length; position++) {
            turns[round[position]]++;
            for (int i = 0; i < turns.length; i++) {
                double expectedTurns = (position + 1) * weights[i] / sum;
                maxLead = Math.max(maxLead, turns[i] - expectedTurns);
                maxLag = Math.max(maxLag, expectedTurns - turns[i]);
            }
        }

        assertThat(maxLead).as(Arrays.toString(weights)).isLessThan(1);
        assertThat(maxLag).as(Arrays.toString(weights)).isLessThan(2);
        for (int i = 0; i < turns.length; i++) {
            assertThat((double) turns[i] / round.length).isEqualTo(weights[i] / sum);
        }
    }

    @Test
    void skipsEntryWithWeightZero() {
        assertThat(Schedule.of(new double[] {0, 3, 0, 1})).hasSize(4).doesNotContain(0, 2);
        assertThat(Schedule.of(new double[] {0, 0.5, 0.7})).doesNotContain(0);
    }

    @Seeds(20)
    @Tag("extended")
    void longRoundsAreBoundedAndOffByOneTurnAtMost(Seeds.Generator generator) {
        double[] weights = IntStream.range(0, 1_000)
                .mapToDouble(i -> generator.between(1, 10_000))
                .toArray();
        double sum = Arrays.stream(weights).sum();
        int[] round = Schedule.of(weights);
        int[] turns = new int[weights.length];
        Arrays.stream(round).forEach(i -> turns[i]++);

        assertThat(round.length).isBetween(Schedule.MAX_TURNS / 2, Schedule.MAX_TURNS);
        for (int i = 0; i < turns.length; i++) {
            assertThat(turns[i]).isBetween(1, (int) Math.ceil(weights[i] / sum * Schedule.MAX_TURNS) + 1);
        }
    }

    @Test
    void buildsShortScheduleForFractionalWeights() {
        int[] round = Schedule.of(new double[] {100, 33.3, 66.6});

        assertThat(round.length).isLessThan(1_000);
        assertThat((double) Arrays.stream(round).filter(i -> i == 1).count() / round.length)
                .isBetween(0.16, 0.172);
    }

    private static double[] randomIntegerWeights(Seeds.Generator generator) {
        int maxWeight = generator.nextBoolean() ? 5 : 300;
        return IntStream.range(0, generator.between(1, 12))
                .mapToDouble(i -> generator.between(1, maxWeight))
                .toArray();
    }
}
