package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the settings of one service while Istio documents are read. This record is not thread-safe.
 *
 * @param origin the value in which the service was first named
 * @param policy the settings that have been read so far
 * @param subsets the subsets of the DestinationRule, by name
 * @param kinds the document kinds seen for this service, used to detect duplicates
 */
record IstioService(
        String name, Value origin, ServicePolicy.Builder policy, Map<String, Subset> subsets, Set<String> kinds) {

    /** Creates a service with Istio's defaults, and the retries and outlier detection of {@code basePolicy}. */
    static IstioService of(String name, Value origin, ServicePolicy basePolicy) {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .retry(basePolicy.retry())
                .outlierDetection(basePolicy.outlierDetection())
                .drainingAsLastResort(false);
        return new IstioService(name, origin, policy, new TreeMap<>(), new HashSet<>());
    }
}
