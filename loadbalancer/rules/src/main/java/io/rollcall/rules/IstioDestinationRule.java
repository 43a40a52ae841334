package io.rollcall.rules;

import io.rollcall.loadbalancer.route.Subset;
import java.util.function.BiFunction;

/** Reads an Istio DestinationRule, which defines the subsets and the traffic policy of a host. */
record IstioDestinationRule(IstioHosts hosts, BiFunction<String, Value, IstioService> services, IstioTraffic traffic) {
    private static final int MAX_SUBSETS = 200;
    private static final int MAX_LABELS = 50;

    void read(Fields spec) {
        spec.rejectKey("workloadSelector", "rules apply to every caller that loads them; remove it");
        spec.read("exportTo", IstioDestinationRule::everywhere);
        boolean[] known = {false};
        spec.need(
                "host",
                host -> hosts.service(host, name -> {
                    known[0] = true;
                    read(spec, host, services.apply(name, host));
                }));
        if (!known[0]) {
            spec.get("trafficPolicy");
            spec.get("subsets");
        }
    }

    private void read(Fields spec, Value host, IstioService service) {
        if (!service.kinds().add("DestinationRule")) {
            host.problem("a second DestinationRule for " + service.name() + " (expected: one; merge them)");
        }
        spec.read("trafficPolicy", value -> value.fields(policy -> traffic.read(policy, service.policy())));
        spec.read("subsets", value -> {
            if (!value.isEmptyList()) {
                value.items(MAX_SUBSETS, subset -> subset.fields(fields -> subset(fields, service)));
            }
        });
    }

    private static void subset(Fields fields, IstioService service) {
        fields.rejectKey("trafficPolicy", "a service has one policy; move it to spec.trafficPolicy");
        fields.need(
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
    static void everywhere(Value exportTo) {
        exportTo.items(100, namespace -> {
            if (!namespace.isText("*")) {
                namespace.reportExpected("*; rules apply to every caller that loads them");
            }
        });
    }

    /** Converts labels to a subset of the instances whose metadata matches all labels. */
    private static Subset subsetWithLabels(Value labels) {
        Subset[] all = {Subset.all()};
        if (!labels.isEmptyMapping()) {
            labels.entries(
                    MAX_LABELS,
                    (key, value) -> value.text(
                            text -> all[0] = all[0].and(Subset.metadata(key).is(text))));
        }
        return all[0];
    }
}
