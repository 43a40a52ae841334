package io.rollcall.benchmarks.simulator.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Requests;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Work;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RandomScenariosTest {

    @Test
    void drawsSameScenarioOnlyForSameSeedAndNumber() {
        assertThat(ScenarioGenerator.draw(7, 12))
                .isEqualTo(ScenarioGenerator.draw(7, 12))
                .isNotEqualTo(ScenarioGenerator.draw(8, 12))
                .isNotEqualTo(ScenarioGenerator.draw(8, 11))
                .isNotEqualTo(ScenarioGenerator.draw(7, 13));
    }

    @Test
    void givesAllContendersTheSameCalls() {
        RandomScenario scenario = oneOfThree(Kind.STATUS_500, false);
        int calls = Trial.simulate(scenario, Contender.DEFAULT, 1).calls();

        assertThat(Contender.values())
                .allSatisfy(contender -> assertThat(
                                Trial.simulate(scenario, contender, 1).calls())
                        .isEqualTo(calls));
    }

    @ParameterizedTest
    @CsvSource({
        "STATUS_429, true, 0",
        "STATUS_429, false, 0.33",
        "STATUS_503, true, 0",
        "STATUS_503, false, 0.33",
        "HANGING, true, 0",
        "HANGING, false, 0.33",
        "STATUS_500, true, 0.33",
        "DOWN, false, 0"
    })
    void retriesAsTheSdkDoes(Kind fault, boolean idempotent, double failureShare) {
        Measurement result = Trial.simulate(oneOfThree(fault, idempotent), Contender.PLAIN_ROUND_ROBIN, 1);

        assertThat(result.failureShare()).isCloseTo(failureShare, within(0.01));
    }

    @Test
    void countsAvoidedFailuresAsWin() {
        assertThat(Verdict.of(oneOfThree(Kind.STATUS_500, false), 1)).isEqualTo(Verdict.WIN);
        assertThat(Verdict.of(oneOfThree(Kind.DOWN, false), 1)).isEqualTo(Verdict.TIE);
    }

    @Test
    void countsHigherLatencyAsLossUnlessFewerCallsFail() {
        Measurement baseline = new Measurement(10_000, 0.1, 20, 100);

        assertThat(new Measurement(10_000, 0.1, 20, 200).losesTo(baseline)).isTrue();
        assertThat(new Measurement(10_000, 0.05, 20, 200).losesTo(baseline)).isFalse();
        assertThat(new Measurement(10_000, 0.15, 10, 50).losesTo(baseline)).isTrue();
        assertThat(new Measurement(100, 0.15, 10, 50).losesTo(baseline)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"12, 16, true", "13, 16, false", "0, 17, false"})
    void failsIfLossesExceedGoalsByMoreThanChance(int slower, int moreFailures, boolean passes) {
        List<Verdict> verdicts = new ArrayList<>(Collections.nCopies(1000 - slower - moreFailures, Verdict.TIE));
        verdicts.addAll(Collections.nCopies(slower, Verdict.SLOWER));
        verdicts.addAll(Collections.nCopies(moreFailures, Verdict.MORE_FAILURES));

        assertThat(RandomScenarios.targets(verdicts).stream().allMatch(Figure::passes))
                .isEqualTo(passes);
    }

    private static RandomScenario oneOfThree(Kind fault, boolean idempotent) {
        return new RandomScenario(
                new Size(3, 8, 1, 10, 0.02, 100),
                new Hardware(0, 1, 0, 0, 0),
                new Work(0.5, 0, 1, 0, 0, 0),
                new Requests(idempotent, 0, 0, 0, 1, 0),
                new Rollout(0, 0, 1, 1),
                new TimeLimit(1, false, 0, 0),
                List.of(new InjectedFault(fault, 0, 1, 1, 0, Double.POSITIVE_INFINITY, 0)));
    }
}
