package io.rollcall.loadbalancer.strategy;

import java.util.Arrays;
import java.util.Comparator;

/**
 * The candidates sorted by instance id, so that every client sees the same order.
 *
 * @param candidates the candidates
 * @param ids the instance id of each candidate
 * @param weights the weight of each candidate
 */
record Members(Candidate[] candidates, String[] ids, double[] weights) {

    static Members of(Candidates candidates) {
        Candidate[] sortedCandidates = candidates.toArray();
        Arrays.sort(
                sortedCandidates,
                Comparator.comparing(candidate -> candidate.instance().id()));
        String[] ids = Arrays.stream(sortedCandidates)
                .map(candidate -> candidate.instance().id())
                .toArray(String[]::new);
        double[] weights =
                Arrays.stream(sortedCandidates).mapToDouble(Candidate::weight).toArray();
        return new Members(sortedCandidates, ids, weights);
    }

    int size() {
        return candidates.length;
    }
}
