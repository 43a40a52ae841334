package io.rollcall.benchmarks.bench;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The benchmark cases of one run. Each case runs directly after its baselines. A case and its baselines are therefore
 * measured under a similar background load.
 *
 * @param cases the cases, in execution order
 */
record Catalogue(Collection<Case> cases) {
    private static final List<Integer> SIZES = List.of(10, 100, 1_000);

    Catalogue {
        cases = orderAfterBaselines(cases);
    }

    /** Returns the cases that measure Rollcall's picks and lookups. */
    static Catalogue picks(boolean quickRun) {
        return new Catalogue(quickRun ? PickCases.quick() : atAllSizes(PickCases.ALL));
    }

    /** Returns the cases for other libraries, and for the equivalent Rollcall strategies. */
    static Catalogue peers(boolean quickRun) {
        List<Case> peers = PeerCases.of(quickRun);
        return new Catalogue(quickRun ? peers : atAllSizes(peers));
    }

    private static List<Case> atAllSizes(List<Case> cases) {
        return SIZES.stream()
                .flatMap(n -> cases.stream().map(benchmark -> benchmark.withInstanceCount(n)))
                .toList();
    }

    private static Collection<Case> orderAfterBaselines(Collection<Case> cases) {
        Set<Case> orderedCases = new LinkedHashSet<>();
        cases.stream()
                .filter(benchmark -> !benchmark.baselines().isEmpty())
                .forEach(benchmark -> addAfterBaselines(benchmark, cases, orderedCases));
        orderedCases.addAll(cases);
        return List.copyOf(orderedCases);
    }

    private static void addAfterBaselines(Case benchmark, Collection<Case> cases, Set<Case> orderedCases) {
        cases.stream()
                .filter(other -> other.isBaselineOf(benchmark))
                .forEach(other -> addAfterBaselines(other, cases, orderedCases));
        orderedCases.add(benchmark);
    }

    /**
     * Returns the cases whose names contain one of the strings in {@code parts}. The result also includes the baselines
     * of those cases. Returns all cases if {@code parts} is empty.
     */
    Catalogue filterByName(List<String> parts) {
        if (parts.isEmpty()) {
            return this;
        }
        List<Case> selectedCases = cases.stream()
                .filter(benchmark -> parts.stream().anyMatch(benchmark.name()::contains))
                .toList();
        return new Catalogue(cases.stream()
                .filter(benchmark -> selectedCases.contains(benchmark)
                        || selectedCases.stream().anyMatch(benchmark::isBaselineOf))
                .toList());
    }

    /** Returns the names of all cases. */
    @Override
    public String toString() {
        return cases.stream().map(Case::name).distinct().sorted().toList().toString();
    }
}
