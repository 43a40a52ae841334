package io.rollcall.benchmarks.simulator.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.simulator.scenario.Figure;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs a few scenarios of {@code simulate --random}. */
class EverydayScenariosTest {
    private static final long SEED = 1;

    @Test
    void defaultsAreNoWorseThanRoundRobin() {
        StringWriter losses = new StringWriter();
        IntStream eachSituation = Stream.of(Situation.values()).mapToInt(EverydayScenariosTest::findCheapScenario);
        // Without the retry throttle, the defaults lose in this burst and this spike.
        IntStream numbers = IntStream.concat(eachSituation, IntStream.of(5180, 5224));

        List<Figure> figures = RandomScenarios.simulateEveryday(SEED, numbers, new PrintWriter(losses))
                .figures();

        assertThat(losses.toString()).isEmpty();
        assertThat(figures).allMatch(Figure::passes);
    }

    @Test
    void nightlyCheckRarelyFailsByChance() {
        assertThat(estimateShareOfFailedRuns(0.01)).isLessThan(0.01);
    }

    @Test
    void nightlyCheckUsuallyFailsIfLossesDouble() {
        assertThat(estimateShareOfFailedRuns(0.02)).isGreaterThan(0.75);
    }

    private static double estimateShareOfFailedRuns(double lossProbability) {
        SplittableRandom random = new SplittableRandom(SEED);
        int scenarios = (int) Family.EVERYDAY.numbers().count();
        int runs = 2000;
        int failedRuns = 0;
        for (int run = 0; run < runs; run++) {
            long losses = random.doubles(scenarios)
                    .filter(value -> value < lossProbability)
                    .count();
            if (!RandomScenarios.everydayTarget("losses", (double) losses, scenarios)
                    .passes()) {
                failedRuns++;
            }
        }
        return (double) failedRuns / runs;
    }

    private static int findCheapScenario(Situation situation) {
        return Family.EVERYDAY
                .numbers()
                .filter(number -> Situation.of(number) == situation)
                .filter(number -> isCheap(ScenarioGenerator.draw(SEED, number).size()))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isCheap(RandomScenario.Size size) {
        return size.callers() <= 4 && size.rate() * size.callers() <= 10;
    }
}
