package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.scenario.Figure;
import io.rollcall.benchmarks.simulator.scenario.Gate;
import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.benchmarks.simulator.scenario.Scenario;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Runs 2,200 random scenarios, and counts how often the default policy wins and loses against plain round robin. */
public final class RandomScenarios {
    /** The highest number of a scenario. */
    public static final int MAX_NUMBER = Family.MAX_NUMBER;

    private RandomScenarios() {}

    /** Returns the whole run as one scenario of the simulator. The run reports each loss to {@code progress}. */
    public static Scenario all(PrintWriter progress) {
        return new Scenario(
                "X19",
                "random scenarios: the default policy compared with plain round robin",
                List.of(Contender.DEFAULT.label()),
                true,
                (strategy, seed) -> simulate(seed, progress));
    }

    private static Report simulate(long seed, PrintWriter progress) {
        List<Figure> figures = new ArrayList<>();
        List<Verdict> allVerdicts = new ArrayList<>();
        for (Family family : Family.values()) {
            List<Verdict> verdicts = family.numbers()
                    .parallel()
                    .mapToObj(number -> evaluateScenario(seed, number, progress))
                    .toList();
            figures.addAll(counts(family.label(), verdicts));
            allVerdicts.addAll(verdicts);
        }
        figures.addAll(counts("all", allVerdicts));
        figures.addAll(targets(allVerdicts));
        return Report.of(figures);
    }

    private static Verdict evaluateScenario(long seed, int number, PrintWriter progress) {
        Verdict verdict = Verdict.of(ScenarioGenerator.draw(seed, number), seed);
        if (verdict.isLoss()) {
            String reason = verdict == Verdict.SLOWER ? "slower" : "more failed calls";
            progress.println("Lost (" + reason + "): ./rollcall simulate --seed " + seed + " --replay " + number);
            progress.flush();
        }
        return verdict;
    }

    private static List<Figure> counts(String name, List<Verdict> verdicts) {
        return List.of(
                Figure.of(name + ": scenarios", verdicts.size()),
                Figure.of(name + ": wins", count(verdicts, Verdict.WIN::equals)),
                Figure.of(name + ": losses", count(verdicts, Verdict::isLoss)),
                Figure.of(name + ": losses with more failed calls", count(verdicts, Verdict.MORE_FAILURES::equals)));
    }

    static List<Figure> targets(List<Verdict> verdicts) {
        int total = verdicts.size();
        return List.of(
                target("losses, %", count(verdicts, Verdict::isLoss), total, 0.02),
                target(
                        "losses with more failed calls, %",
                        count(verdicts, Verdict.MORE_FAILURES::equals), total, 0.01));
    }

    /** Allows two standard deviations above the goal, so that an unlucky seed does not fail the nightly build. */
    private static Figure target(String name, double count, int total, double goal) {
        double maxShare = goal + 2 * Math.sqrt(goal / total);
        return Figure.of(name, 100 * count / total).withGate(Gate.atMost(100 * maxShare));
    }

    private static double count(List<Verdict> verdicts, Predicate<Verdict> condition) {
        return (double) verdicts.stream().filter(condition).count();
    }

    /**
     * Prints one scenario, and the results of all contenders in each of its trials.
     *
     * @param number the scenario's number, from 0 to {@link #MAX_NUMBER}
     */
    public static void replay(long seed, int number, PrintWriter out) {
        RandomScenario scenario = ScenarioGenerator.draw(seed, number);
        out.println(scenario);
        out.printf(Locale.ROOT, "load %.0f%%%n", 100 * scenario.size().load(scenario.hardware()));
        for (int i = 0; i < Verdict.TRIALS; i++) {
            out.println("trial " + (i + 1));
            for (Contender contender : Contender.values()) {
                Measurement result = Trial.simulate(scenario, contender, Verdict.trialSeed(seed, i));
                out.printf(Locale.ROOT, "  %-20s %s%n", contender.label(), result);
            }
        }
        out.flush();
    }
}
