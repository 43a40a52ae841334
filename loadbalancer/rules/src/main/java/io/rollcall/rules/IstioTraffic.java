package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the warm-up, locality and outlier detection settings of an Istio {@code trafficPolicy}. */
record IstioTraffic(CallerIdentity caller) {
    private static final int MAX = 1_000_000;
    private static final List<String> THRESHOLDS =
            List.of("consecutive5xxErrors", "consecutiveGatewayErrors", "consecutiveLocalOriginFailures");
    private static final String SCORE = "the health score decides when instances are ejected and return";
    private static final String CONNECTIONS = "configure connections on the HTTP client, and remove this key";

    void read(Fields policy, ServicePolicy.Builder to) {
        policy.read("loadBalancer", value -> value.fields(fields -> loadBalancer(fields, to)))
                .read("outlierDetection", value -> outlierDetection(value, to))
                .rejectKey("connectionPool", CONNECTIONS)
                .rejectKey("tls", CONNECTIONS)
                .rejectKey("tunnel", CONNECTIONS)
                .rejectKey("proxyProtocol", CONNECTIONS)
                .rejectKey("retryBudget", "use retry.budget in Rollcall's rule format instead")
                .rejectKey(
                        "portLevelSettings",
                        "a service has one policy for all ports; move the settings to trafficPolicy");
    }

    private void loadBalancer(Fields fields, ServicePolicy.Builder to) {
        IstioStrategy.read(fields, to);
        fields.read("warmupDurationSecs", v -> v.duration(window -> to.slowStart(SlowStart.over(window))))
                .read("warmup", v -> v.fields(warmup -> warmup(warmup, to)))
                .read("localityLbSetting", v -> v.fields(locality -> locality(locality, to)));
    }

    private static void warmup(Fields warmup, ServicePolicy.Builder to) {
        SlowStart.Builder slowStart = SlowStart.builder();
        Runnable reading = () -> warmup.need("duration", v -> v.duration(slowStart::window))
                .read("aggression", v -> v.number(slowStart::aggression))
                .read("minimumPercent", v -> v.integer(0, 100, p -> slowStart.minShare(p / 100.0)));
        warmup.owner().unlessProblem(reading, () -> to.slowStart(slowStart.build()));
    }

    private void locality(Fields setting, ServicePolicy.Builder to) {
        boolean[] enabled = {true};
        List<String> order = new ArrayList<>();
        setting.rejectKey("distribute", "zone shares are computed from capacity; remove it")
                .read("enabled", v -> v.flag(flag -> enabled[0] = flag))
                .read("failover", v -> v.items(100, rule -> rule.fields(fields -> failover(fields, order))))
                .read("failoverPriority", v -> v.items(100, IstioTraffic::onlyZones));
        String zone = caller.zone();
        if (enabled[0] && zone == null) {
            setting.owner()
                    .problem(
                            "needs the caller's zone (expected: a document that is loaded for a CallerIdentity.ofZone(zone))");
        } else if (enabled[0] && zone != null) {
            to.locality(l -> l.zone(zone).minInstances(0).fallback(order));
        }
    }

    private void failover(Fields fields, List<String> order) {
        List<String> from = new ArrayList<>();
        fields.need("from", v -> v.text(from::add))
                .need(
                        "to",
                        v -> v.text(to -> {
                            if (from.contains(caller.zone())) {
                                order.add(to);
                            }
                        }));
    }

    /** Accepts only the zone label, because failover by other labels is not supported. */
    private static void onlyZones(Value label) {
        if (!label.isText("topology.kubernetes.io/zone")) {
            label.reportExpected("topology.kubernetes.io/zone; an order by other labels is not supported");
        }
    }

    /**
     * Reads outlier detection. Rollcall's health score replaces Istio's thresholds and intervals. If all thresholds are
     * 0, outlier detection is disabled, as in Istio.
     */
    private static void outlierDetection(Value value, ServicePolicy.Builder to) {
        OutlierDetection.Builder detection = OutlierDetection.builder();
        Map<String, Integer> thresholds = new HashMap<>(Map.of("consecutive5xxErrors", 5));
        value.fields(fields -> {
            fields.rejectKey("consecutiveErrors", "Istio removed it; use consecutive5xxErrors")
                    .read("maxEjectionPercent", v -> v.integer(0, 100, p -> detection.maxEjected(p / 100.0)))
                    .read("splitExternalLocalOriginErrors", v -> v.flag(split -> v.warnIgnored(SCORE)))
                    .read("interval", v -> v.duration(time -> v.warnIgnored(SCORE)))
                    .read("baseEjectionTime", v -> v.duration(time -> v.warnIgnored(SCORE)))
                    .read("minHealthPercent", v -> v.integer(0, 100, percent -> v.warnIgnored(SCORE)));
            for (String key : THRESHOLDS) {
                fields.read(
                        key,
                        v -> v.integer(0, MAX, count -> {
                            thresholds.put(key, count);
                            if (count > 0) {
                                v.warnIgnored(SCORE);
                            }
                        }));
            }
        });
        to.outlierDetection(
                detection.enabled(Collections.max(thresholds.values()) > 0).build());
    }
}
