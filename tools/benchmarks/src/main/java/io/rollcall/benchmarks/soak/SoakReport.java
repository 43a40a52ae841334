package io.rollcall.benchmarks.soak;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;

/**
 * The result of a soak test.
 *
 * @param seed the seed for all random choices
 * @param seconds the duration of the test
 * @param registrations the number of instances
 * @param callers the number of callers
 * @param counts the call counts of all callers
 * @param faults the number of injected faults
 * @param faultKinds the number of faults of each kind
 * @param idleClosed the number of idle connections that hosts closed
 * @param settledMillis the longest time that callers needed to know exactly the live instances again after the faults
 *     stopped
 * @param threads the minimum thread count in the first third of the test, and in the last third
 * @param heapMegabytes the minimum heap usage after garbage collection in the first third of the test, and in the last
 *     third
 * @param violations the number of invariant violations
 * @param violated the first 100 violations
 */
record SoakReport(
        long seed,
        double seconds,
        int registrations,
        int callers,
        @JsonUnwrapped SoakCounts counts,
        int faults,
        Map<String, Integer> faultKinds,
        long idleClosed,
        long settledMillis,
        List<Integer> threads,
        List<Integer> heapMegabytes,
        long violations,
        List<String> violated) {}
