package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One service of Istio's documents, while they are read. Not threadsafe.
 *
 * @param origin the place where the service is first named
 * @param policy what was read so far
 * @param subsets by name, as in the DestinationRule
 * @param kinds the kinds of documents that the service has: one of each
 */
record IstioService(
        String name, Value origin, ServicePolicy.Builder policy, Map<String, Subset> subsets, Set<String> kinds) {

    /** A service with Istio's defaults. */
    static IstioService of(String name, Value origin) {
        ServicePolicy.Builder policy =
                ServicePolicy.builder().outlierDetection(OutlierDetection.off()).drainingAsLastResort(false);
        return new IstioService(name, origin, policy, new TreeMap<>(), new HashSet<>());
    }
}
