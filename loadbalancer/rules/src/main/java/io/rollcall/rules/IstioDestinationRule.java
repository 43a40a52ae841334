package io.rollcall.rules;

import io.rollcall.loadbalancer.route.Subset;
import java.util.function.BiFunction;

/** Reads an Istio DestinationRule, which defines the subsets and the traffic policy of a host. */
record IstioDestinationRule(IstioHosts hosts, BiFunction<String, Value, IstioService> services, IstioTraffic traffic) {
    private static final int MAX_SUBSETS = 200;
    private static final int MAX_LABELS = 50;

    void read(Fields spec) {
        spec.rejectKey("workloadSelector", "rules apply to every caller that loads them; remove it");
        spec.read("exportTo", IstioDestinationRule::requireAllNamespaces);
        boolean[] hasValidHost = {false};
        spec.require(
                "host",
                host -> hosts.readServiceName(host, name -> {
                    hasValidHost[0] = true;
                    readForService(spec, host, services.apply(name, host));
                }));
        if (!hasValidHost[0]) {
            spec.get("trafficPolicy");
            spec.get("subsets");
        }
    }

    private void readForService(Fields spec, Value host, IstioService service) {
        if (!service.kinds().add("DestinationRule")) {
            host.reportProblem("a second DestinationRule for " + service.name() + " (expected: one; merge them)");
        }
        spec.readMapping("trafficPolicy", policy -> traffic.read(policy, service.policy()));
        spec.read("subsets", value -> {
            if (!value.isEmptyList()) {
                value.items(MAX_SUBSETS, subset -> subset.fields(fields -> readSubset(fields, service)));
            }
        });
    }

    private static void readSubset(Fields fields, IstioService service) {
        fields.rejectKey("trafficPolicy", "a service has one policy; move it to spec.trafficPolicy");
        fields.require(
                "name",
                name -> name.text(text -> {
                    Value labels = fields.get("labels");
                    Subset subset = labels == null ? Subset.all() : subsetWithLabels(labels);
                    if (service.subsets().putIfAbsent(text, subset) != null) {
                        name.reportExpected("a unique name for each subset");
                    }
                }));
        fields.get("labels");
    }

    /** Accepts only {@code "*"} for {@code exportTo}, because rules apply to every caller that loads them. */
    static void requireAllNamespaces(Value exportTo) {
        exportTo.items(100, namespace -> {
            if (!namespace.isText("*")) {
                namespace.reportExpected("*; rules apply to every caller that loads them");
            }
        });
    }

    /** Converts labels to a subset of the instances whose metadata matches all labels. */
    private static Subset subsetWithLabels(Value labels) {
        Subset[] subset = {Subset.all()};
        if (!labels.isEmptyMapping()) {
            labels.entries(
                    MAX_LABELS,
                    (key, value) -> value.text(text ->
                            subset[0] = subset[0].and(Subset.metadata(key).is(text))));
        }
        return subset[0];
    }
}
