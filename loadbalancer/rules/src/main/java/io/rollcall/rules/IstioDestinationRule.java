package io.rollcall.rules;

import io.rollcall.loadbalancer.route.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Reads an Istio DestinationRule, which defines the subsets and the traffic policy of a host. */
record IstioDestinationRule(IstioHosts hosts, BiFunction<String, Value, IstioService> services, IstioTraffic traffic) {
    private static final int MAX_SUBSETS = 200;
    private static final int MAX_LABELS = 50;

    void read(Fields spec) {
        spec.rejectKey("workloadSelector", "rules apply to every caller that loads them; remove it");
        spec.read("exportTo", IstioDestinationRule::requireAllNamespaces);
        spec.require("host", host -> readHost(spec, host));
        // These keys are known even if an invalid host has prevented reading them.
        spec.skip("trafficPolicy").skip("subsets");
    }

    private void readHost(Fields spec, Value host) {
        hosts.readServiceName(host)
                .ifPresent(name -> host.runChecked(() -> readForService(spec, host, services.apply(name, host))));
    }

    private void readForService(Fields spec, Value host, IstioService service) {
        if (!service.kinds().add("DestinationRule")) {
            host.reportProblem("a second DestinationRule for " + service.name() + " (expected: one; merge them)");
        }
        spec.readMapping("trafficPolicy", policy -> traffic.read(policy, service.policy()));
        spec.read("subsets", value -> {
            if (!value.isEmptyList()) {
                value.mappings(MAX_SUBSETS, fields -> readSubset(fields, service));
            }
        });
    }

    private static void readSubset(Fields fields, IstioService service) {
        fields.rejectKey("trafficPolicy", "a service has one policy; move it to spec.trafficPolicy");
        fields.require("name", name -> name.text(text -> addSubset(fields, name, text, service)));
        fields.skip("labels");
    }

    private static void addSubset(Fields fields, Value name, String text, IstioService service) {
        Subset subset = fields.find("labels")
                .map(IstioDestinationRule::subsetWithLabels)
                .orElse(Subset.all());
        if (service.subsets().putIfAbsent(text, subset) != null) {
            name.reportExpected("a unique name for each subset");
        }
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
        List<Subset> conditions = new ArrayList<>();
        if (!labels.isEmptyMapping()) {
            labels.entries(
                    MAX_LABELS,
                    (key, value) -> value.text(
                            text -> conditions.add(Subset.metadata(key).is(text))));
        }
        return conditions.stream().reduce(Subset.all(), Subset::and);
    }
}
