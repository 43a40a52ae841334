package io.rollcall.kubernetes;

import io.rollcall.model.RefusedEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A parsed EndpointSlice, which holds a subset of the endpoints of a service. This class is immutable.
 *
 * @param name the name of the slice
 * @param isPart whether a label marks the slice's Kubernetes Service as a part of another service, such as a canary
 * @param refused the endpoints that are not valid instances
 */
record EndpointSlice(
        String name, String service, boolean isPart, List<ServiceInstance> instances, List<RefusedEntry> refused) {
    private static final int MAX_REFUSED = 32;

    /**
     * Orders the entries of one pod by preference. IPv4 is preferred to IPv6 regardless of the status, so that a status
     * change does not change the address of an instance.
     */
    private static final Comparator<ServiceInstance> PREFERENCE = Comparator.comparing(
                    (ServiceInstance instance) -> instance.host().contains(":"))
            .thenComparing(EndpointSlice::usefulness)
            .thenComparing(ServiceInstance::authority);

    private static int usefulness(ServiceInstance instance) {
        return switch (instance.status()) {
            case UP -> 0;
            case DRAINING -> 1;
            case STARTING, DOWN -> 2;
        };
    }

    /**
     * Merges the slices of a service into a view. A pod can appear in several slices, for example in an IPv4 slice and
     * an IPv6 slice, or while Kubernetes reassigns it. If a pod is in both the main Service and a Service labeled as a
     * part of it, the labeled Service takes precedence.
     */
    static ServiceView view(String service, Collection<EndpointSlice> slices, long revision) {
        Map<String, ServiceInstance> byId = byId(slices, false);
        byId.putAll(byId(slices, true));
        return ServiceView.builder(service)
                .revision(revision)
                .instances(List.copyOf(byId.values()))
                .refused(slices.stream()
                        .flatMap(slice -> slice.refused.stream())
                        .limit(MAX_REFUSED)
                        .toList())
                .build();
    }

    private static Map<String, ServiceInstance> byId(Collection<EndpointSlice> slices, boolean parts) {
        Map<String, ServiceInstance> byId = new TreeMap<>();
        for (EndpointSlice slice : slices) {
            for (ServiceInstance instance : slice.isPart == parts ? slice.instances : List.<ServiceInstance>of()) {
                byId.merge(instance.id(), instance, (one, other) -> PREFERENCE.compare(one, other) <= 0 ? one : other);
            }
        }
        return byId;
    }
}
