package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the warm-up, locality and outlier detection settings of an Istio {@code trafficPolicy}. */
record IstioTraffic(CallerIdentity caller) {
    private static final int MAX_THRESHOLD = 1_000_000;
    private static final List<String> THRESHOLD_KEYS =
            List.of("consecutive5xxErrors", "consecutiveGatewayErrors", "consecutiveLocalOriginFailures");
    private static final String HEALTH_SCORE_HINT = "the health score decides when instances are ejected and return";
    private static final String CONNECTION_HINT = "configure connections on the HTTP client, and remove this key";

    void read(Fields policy, ServicePolicy.Builder builder) {
        policy.readMapping("loadBalancer", fields -> readLoadBalancer(fields, builder))
                .read("outlierDetection", value -> readOutlierDetection(value, builder))
                .rejectKey("connectionPool", CONNECTION_HINT)
                .rejectKey("tls", CONNECTION_HINT)
                .rejectKey("tunnel", CONNECTION_HINT)
                .rejectKey("proxyProtocol", CONNECTION_HINT)
                .rejectKey("retryBudget", "use retry.budget in Rollcall's rule format instead")
                .rejectKey(
                        "portLevelSettings",
                        "a service has one policy for all ports; move the settings to trafficPolicy");
    }

    private void readLoadBalancer(Fields fields, ServicePolicy.Builder builder) {
        IstioStrategy.read(fields, builder);
        fields.read("warmupDurationSecs", v -> v.duration(window -> builder.slowStart(SlowStart.over(window))))
                .read("warmup", v -> readWarmup(v, builder))
                .readMapping("localityLbSetting", locality -> readLocality(locality, builder));
    }

    private static void readWarmup(Value value, ServicePolicy.Builder builder) {
        value.asValidMapping(IstioTraffic::readRamp).ifPresent(slowStart -> builder.slowStart(slowStart.build()));
    }

    private static SlowStart.Builder readRamp(Fields warmup) {
        SlowStart.Builder slowStart = SlowStart.builder();
        warmup.require("duration", v -> v.duration(slowStart::window))
                .read("aggression", v -> v.number(slowStart::aggression))
                .read("minimumPercent", v -> v.integer(0, 100, p -> slowStart.minShare(p / 100.0)));
        return slowStart;
    }

    private void readLocality(Fields setting, ServicePolicy.Builder builder) {
        setting.rejectKey("distribute", "zone shares are computed from capacity; remove it");
        boolean enabled = setting.find("enabled").flatMap(Value::asFlag).orElse(true);
        List<String> fallbackZones = new ArrayList<>();
        setting.read("failover", v -> v.mappings(100, rule -> readFailover(rule, fallbackZones)))
                .read("failoverPriority", v -> v.items(100, IstioTraffic::requireZoneLabel));
        String zone = caller.zone();
        if (enabled && zone == null) {
            setting.owner()
                    .reportProblem(
                            "needs the caller's zone (expected: a document that is loaded for a CallerIdentity.ofZone(zone))");
        } else if (enabled && zone != null) {
            builder.locality(l -> l.zone(zone).minInstances(0).fallback(fallbackZones));
        }
    }

    private void readFailover(Fields rule, List<String> fallbackZones) {
        Optional<String> sourceZone = rule.require("from").flatMap(Value::asText);
        Optional<String> targetZone = rule.require("to").flatMap(Value::asText);
        if (sourceZone.isPresent() && sourceZone.get().equals(caller.zone())) {
            targetZone.ifPresent(fallbackZones::add);
        }
    }

    /** Accepts only the zone label, because failover by other labels is not supported. */
    private static void requireZoneLabel(Value label) {
        if (!label.isText("topology.kubernetes.io/zone")) {
            label.reportExpected("topology.kubernetes.io/zone; an order by other labels is not supported");
        }
    }

    /**
     * Reads outlier detection. Rollcall's health score replaces Istio's thresholds and intervals. If all thresholds are
     * 0, outlier detection is disabled, as in Istio.
     */
    private static void readOutlierDetection(Value value, ServicePolicy.Builder builder) {
        OutlierDetection.Builder detection = OutlierDetection.builder();
        Map<String, Integer> thresholds = new HashMap<>(Map.of("consecutive5xxErrors", 5));
        value.fields(fields -> {
            fields.rejectKey("consecutiveErrors", "Istio removed it; use consecutive5xxErrors")
                    .read("maxEjectionPercent", v -> v.integer(0, 100, p -> detection.maxEjected(p / 100.0)))
                    .read("splitExternalLocalOriginErrors", v -> v.flag(split -> v.warnIgnored(HEALTH_SCORE_HINT)))
                    .read("interval", v -> v.duration(time -> v.warnIgnored(HEALTH_SCORE_HINT)))
                    .read("baseEjectionTime", v -> v.duration(time -> v.warnIgnored(HEALTH_SCORE_HINT)))
                    .read("minHealthPercent", v -> v.integer(0, 100, percent -> v.warnIgnored(HEALTH_SCORE_HINT)));
            for (String key : THRESHOLD_KEYS) {
                fields.find(key).flatMap(IstioTraffic::readThreshold).ifPresent(count -> thresholds.put(key, count));
            }
        });
        builder.outlierDetection(
                detection.enabled(Collections.max(thresholds.values()) > 0).build());
    }

    private static Optional<Integer> readThreshold(Value value) {
        Optional<Integer> threshold = value.asInteger(0, MAX_THRESHOLD);
        if (threshold.orElse(0) > 0) {
            value.warnIgnored(HEALTH_SCORE_HINT);
        }
        return threshold;
    }
}
