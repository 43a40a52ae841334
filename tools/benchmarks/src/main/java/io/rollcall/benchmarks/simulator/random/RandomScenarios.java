package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.benchmarks.simulator.scenario.Scenario;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs random scenarios, and counts how often the default policy wins and loses against plain round robin. */
public final class RandomScenarios {
    /** The highest number of a scenario. */
    public static final int MAX_NUMBER = Family.MAX_NUMBER;

    private static final int FAULT_STANDARD_DEVIATIONS = 2;
    /** The defaults only just meet the everyday goal, so two standard deviations would fail 3% of all seeds. */
    private static final int EVERYDAY_STANDARD_DEVIATIONS = 3;

    private RandomScenarios() {}

    /** Returns the two runs as scenarios of the simulator. A run reports each loss to {@code progress}. */
    public static List<Scenario> all(PrintWriter progress) {
        List<String> strategies = List.of(Contender.DEFAULT.label());
        return List.of(
                new Scenario(
                        "X19",
                        "random faults: the default policy compared with plain round robin",
                        strategies,
                        true,
                        (strategy, seed) -> simulateFaults(seed, progress)),
                new Scenario(
                        "X20",
                        "everyday situations: the default policy compared with plain round robin",
                        strategies,
                        true,
                        (strategy, seed) -> simulateEveryday(seed, Family.EVERYDAY.numbers(), progress)));
    }

    private static Report simulateFaults(long seed, PrintWriter progress) {
        List<Figure> figures = new ArrayList<>();
        List<Verdict> allVerdicts = new ArrayList<>();
        for (Family family : EnumSet.complementOf(EnumSet.of(Family.EVERYDAY))) {
            List<Verdict> verdicts = family.numbers()
                    .parallel()
                    .mapToObj(number -> evaluateScenario(seed, number, progress).verdict())
                    .toList();
            progress.println("Simulated " + verdicts.size() + " scenarios: " + family.label());
            progress.flush();
            figures.addAll(counts(family.label(), verdicts));
            allVerdicts.addAll(verdicts);
        }
        figures.addAll(counts("all", allVerdicts));
        figures.addAll(targets(allVerdicts));
        return Report.of(figures);
    }

    static Report simulateEveryday(long seed, IntStream numbers, PrintWriter progress) {
        Map<Integer, Comparison> comparisons = numbers.parallel()
                .boxed()
                .collect(Collectors.toMap(number -> number, number -> evaluateScenario(seed, number, progress)));
        Map<Situation, List<Verdict>> verdictsBySituation = new EnumMap<>(Situation.class);
        List<Comparison> incidents = new ArrayList<>();
        comparisons.forEach((number, comparison) -> {
            Situation situation = Situation.of(number);
            verdictsBySituation
                    .computeIfAbsent(situation, key -> new ArrayList<>())
                    .add(comparison.verdict());
            if (situation.isIncident()
                    && ScenarioGenerator.draw(seed, number).limit().seconds() > 0) {
                incidents.add(comparison);
            }
        });
        List<Verdict> allVerdicts =
                comparisons.values().stream().map(Comparison::verdict).toList();
        List<Figure> figures = new ArrayList<>();
        verdictsBySituation.forEach((situation, verdicts) -> figures.addAll(counts(situation.label(), verdicts)));
        figures.addAll(counts("all", allVerdicts));
        figures.add(everydayTarget("losses, %", count(allVerdicts, Verdict::isLoss), allVerdicts.size()));
        figures.addAll(summarizeIncidents(incidents));
        return Report.of(figures);
    }

    /** The ratio of failed calls has no gate, because a few busy services dominate it. */
    private static List<Figure> summarizeIncidents(List<Comparison> incidents) {
        double failures = 0;
        double baselineFailures = 0;
        int collapses = 0;
        for (Comparison incident : incidents) {
            failures += incident.rollcall().failures();
            baselineFailures += incident.roundRobin().failures();
            collapses += incident.isCollapse() ? 1 : 0;
        }
        return List.of(
                Figure.of("incidents with a timeout", incidents.size()),
                Figure.of("incidents: failed calls, vs. round robin", failures / baselineFailures),
                everydayTarget("incidents: collapses, %", collapses, incidents.size()));
    }

    private static Comparison evaluateScenario(long seed, int number, PrintWriter progress) {
        Comparison comparison = Comparison.of(
                ScenarioGenerator.draw(seed, number), Family.of(number).tolerance(), seed);
        Verdict verdict = comparison.verdict();
        if (verdict.isLoss()) {
            String reason = verdict == Verdict.SLOWER ? "slower" : "more failed calls";
            progress.println("Lost (" + reason + "): ./rollcall simulate --seed " + seed + " --replay " + number);
            progress.flush();
        }
        return comparison;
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
        double lossesByFailures = count(verdicts, Verdict.MORE_FAILURES::equals);
        return List.of(
                target("losses, %", count(verdicts, Verdict::isLoss), total, 0.02, FAULT_STANDARD_DEVIATIONS),
                target("losses with more failed calls, %", lossesByFailures, total, 0.01, FAULT_STANDARD_DEVIATIONS));
    }

    static Figure everydayTarget(String name, double count, int total) {
        return target(name, count, total, 0.01, EVERYDAY_STANDARD_DEVIATIONS);
    }

    /** Allows a margin above the goal, so that an unlucky seed rarely fails the nightly build. */
    private static Figure target(String name, double count, int total, double goal, int standardDeviations) {
        double maxShare = goal + standardDeviations * Math.sqrt(goal / total);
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
        if (Family.of(number) == Family.EVERYDAY) {
            out.println(Situation.of(number).label());
        }
        out.println(scenario);
        out.printf(Locale.ROOT, "load %.0f%%%n", 100 * scenario.size().load(scenario.hardware()));
        for (int i = 0; i < Comparison.TRIALS; i++) {
            out.println("trial " + (i + 1));
            for (Contender contender : Contender.values()) {
                Measurement result = Trial.simulate(scenario, contender, Comparison.trialSeed(seed, i));
                out.printf(Locale.ROOT, "  %-20s %s%n", contender.label(), result);
            }
        }
        out.flush();
    }
}
