package io.rollcall.loadbalancer.strategy;

import java.util.Arrays;
import java.util.Comparator;

/**
 * The candidates sorted by instance id, so that every client sees the same order.
 *
 * @param all the candidates
 * @param ids the instance id of each candidate
 * @param weights the weight of each candidate
 */
record Members(Candidate[] all, String[] ids, double[] weights) {

    static Members of(Candidates candidates) {
        Candidate[] all = candidates.toArray();
        Arrays.sort(all, Comparator.comparing(candidate -> candidate.instance().id()));
        String[] ids =
                Arrays.stream(all).map(candidate -> candidate.instance().id()).toArray(String[]::new);
        double[] weights = Arrays.stream(all).mapToDouble(Candidate::weight).toArray();
        return new Members(all, ids, weights);
    }

    int size() {
        return all.length;
    }
}
