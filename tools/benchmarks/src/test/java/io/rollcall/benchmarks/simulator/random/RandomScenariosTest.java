package io.rollcall.benchmarks.simulator.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.BatchJob;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Requests;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Timer;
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
    void eachNumberOfFullRunBelongsToItsFamily() {
        for (Family family : Family.values()) {
            assertThat(family.numbers().mapToObj(Family::of).distinct()).containsExactly(family);
        }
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
        "STATUS_429, true, true",
        "STATUS_429, false, false",
        "STATUS_503, true, true",
        "STATUS_503, false, false",
        "HANGING, true, true",
        "HANGING, false, false",
        "STATUS_500, true, false",
        "DOWN, false, true"
    })
    void retriesOnlyWithRollcall(Kind fault, boolean idempotent, boolean isRetried) {
        for (Timer timer : List.of(Timer.ATTEMPT_TIMEOUT, Timer.READ_TIMEOUT)) {
            Comparison comparison = Comparison.of(oneOfThree(fault, idempotent, timer), Tolerance.FAULTS, 1);

            assertThat(comparison.roundRobin().failureShare()).isCloseTo(0.33, within(0.01));
            assertThat(comparison.rollcall().failures() == 0).isEqualTo(isRetried);
        }
    }

    @Test
    void countsAvoidedFailuresAsWin() {
        assertThat(Comparison.of(oneOfThree(Kind.STATUS_500, false), Tolerance.FAULTS, 1)
                        .verdict())
                .isEqualTo(Verdict.WIN);
        assertThat(Comparison.of(oneOfThree(Kind.SHARED_500, false), Tolerance.FAULTS, 1)
                        .verdict())
                .isEqualTo(Verdict.TIE);
    }

    @ParameterizedTest
    @CsvSource({
        "FAULTS, 10000, 1000, 200, 200, SLOWER",
        "FAULTS, 10000, 500, 200, 200, WIN",
        "FAULTS, 10000, 1500, 50, 50, MORE_FAILURES",
        "FAULTS, 100, 15, 100, 100, TIE",
        "EVERYDAY, 10000, 1260, 100, 170, TIE",
        "EVERYDAY, 10000, 1261, 100, 100, MORE_FAILURES",
        "EVERYDAY, 10000, 1000, 100, 171, SLOWER"
    })
    void countsHigherLatencyAsLossUnlessFewerCallsFail(
            Tolerance tolerance, int calls, int failures, double p99Millis, double p99WaitMillis, Verdict verdict) {
        Measurement baseline = new Measurement(10_000, 1000, 20, 100, 100);
        Measurement result = new Measurement(calls, failures, 20, p99Millis, p99WaitMillis);

        assertThat(Verdict.of(result, baseline, tolerance)).isEqualTo(verdict);
    }

    @Test
    void sharesCoreAmongJobsAfterPause() {
        Simulation simulation = new Simulation(1);
        Processor processor = new Processor(simulation, 1);
        List<Long> endMillis = new ArrayList<>();

        processor.startJob(1, () -> endMillis.add(simulation.currentTimeMillis()));
        processor.startJob(3, () -> endMillis.add(simulation.currentTimeMillis()));
        processor.limitSpeed(0, 10);
        simulation.run();

        assertThat(endMillis).containsExactly(12_000L, 14_000L);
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
        return oneOfThree(fault, idempotent, Timer.ATTEMPT_TIMEOUT);
    }

    private static RandomScenario oneOfThree(Kind fault, boolean idempotent, Timer timer) {
        return new RandomScenario(
                new Size(3, 8, 8, 1, 10, 0.02, 100),
                Hardware.UNIFORM,
                new Work(0.5, 0, 1, 0, 0, 0),
                new Requests(idempotent ? 1 : 0, 0, 0, 0, 1, 0, BatchJob.NONE),
                Rollout.NONE,
                new TimeLimit(1, timer, 0, 0),
                List.of(new InjectedFault(fault, 0, 1, 1, 20, Double.POSITIVE_INFINITY, 0)));
    }
}
