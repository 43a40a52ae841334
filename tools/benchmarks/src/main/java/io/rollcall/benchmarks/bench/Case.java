package io.rollcall.benchmarks.bench;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A benchmark case.
 *
 * @param name the name in the results and on the command line, such as {@code choose/round-robin}
 * @param type the JMH benchmark class
 * @param method the benchmark method
 * @param params the benchmark's parameters, except {@code n}
 * @param n the number of instances
 * @param baselines the names of the cases to compare with; may be empty. Only cases with the same {@code n} are
 *     compared.
 */
record Case(String name, Class<?> type, String method, Map<String, String> params, int n, List<String> baselines) {
    static final int DEFAULT_INSTANCES = 100;

    /** Creates a case with 100 instances. */
    static Case of(String name, Class<?> type, String method, String... baselines) {
        return new Case(name, type, method, Map.of(), DEFAULT_INSTANCES, List.of(baselines));
    }

    Case withParam(String param, String value) {
        Map<String, String> newParams = new TreeMap<>(params);
        newParams.put(param, value);
        return new Case(name, type, method, Map.copyOf(newParams), n, baselines);
    }

    Case withInstanceCount(int instanceCount) {
        return new Case(name, type, method, params, instanceCount, baselines);
    }

    boolean isBaselineOf(Case other) {
        return n == other.n && other.baselines.contains(name);
    }

    @Override
    public String toString() {
        return name + " n=" + n;
    }
}
