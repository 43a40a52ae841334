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
        cases = besideBaselines(cases);
    }

    /** Returns the cases that measure Rollcall's picks and lookups. */
    static Catalogue picks(boolean quick) {
        return new Catalogue(quick ? PickCases.quick() : atAllSizes(PickCases.ALL));
    }

    /** Returns the cases for other libraries, and for the equivalent Rollcall strategies. */
    static Catalogue peers(boolean quick) {
        List<Case> peers = PeerCases.of(quick);
        return new Catalogue(quick ? peers : atAllSizes(peers));
    }

    private static List<Case> atAllSizes(List<Case> cases) {
        return SIZES.stream().flatMap(n -> cases.stream().map(one -> one.at(n))).toList();
    }

    private static Collection<Case> besideBaselines(Collection<Case> cases) {
        Set<Case> ordered = new LinkedHashSet<>();
        cases.stream().filter(one -> !one.baselines().isEmpty()).forEach(one -> addAfterBaselines(one, cases, ordered));
        ordered.addAll(cases);
        return List.copyOf(ordered);
    }

    private static void addAfterBaselines(Case subject, Collection<Case> cases, Set<Case> ordered) {
        cases.stream()
                .filter(other -> other.isBaselineOf(subject))
                .forEach(other -> addAfterBaselines(other, cases, ordered));
        ordered.add(subject);
    }

    /**
     * Returns the cases whose names contain one of the strings in {@code parts}. The result also includes the baselines
     * of those cases. Returns all cases if {@code parts} is empty.
     */
    Catalogue named(List<String> parts) {
        if (parts.isEmpty()) {
            return this;
        }
        List<Case> selected = cases.stream()
                .filter(one -> parts.stream().anyMatch(one.name()::contains))
                .toList();
        return new Catalogue(cases.stream()
                .filter(one -> selected.contains(one) || selected.stream().anyMatch(one::isBaselineOf))
                .toList());
    }

    /** Returns the names of all cases. */
    @Override
    public String toString() {
        return cases.stream().map(Case::name).distinct().sorted().toList().toString();
    }
}
