package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;

/** Reads the settings for outlier detection, slow start and load-based weights. */
final class HealthReader {
    private HealthReader() {}

    static void outlierDetection(Value value, ServicePolicy.Builder policy) {
        if (value.isText("off")) {
            policy.outlierDetection(OutlierDetection.disabled());
            return;
        }
        OutlierDetection.Builder detection = policy.build().outlierDetection().toBuilder();
        value.fields(fields -> fields.read("slowness", v -> v.flag(detection::slowness))
                .read("maxEjection", v -> v.duration(detection::maxEjection))
                .read("maxEjected", v -> v.share(detection::maxEjected)));
        policy.outlierDetection(detection.enabled(true).build());
    }

    static void slowStart(Value value, ServicePolicy.Builder policy) {
        if (value.isText("off")) {
            policy.slowStart(SlowStart.disabled());
        } else if (value.isText()) {
            value.duration(window -> policy.slowStart(SlowStart.over(window)));
        } else {
            ramp(value, policy);
        }
    }

    static void loadWeights(Value value, ServicePolicy.Builder policy) {
        value.text(
                "off, or a metric such as application_utilization",
                metric -> policy.loadWeights(metric.equals("off") ? LoadWeights.disabled() : LoadWeights.by(metric)));
    }

    private static void ramp(Value value, ServicePolicy.Builder policy) {
        SlowStart.Builder slowStart = SlowStart.builder();
        value.unlessProblem(
                () -> value.fields(fields -> fields.need("window", v -> v.duration(slowStart::window))
                        .read("aggression", v -> v.number(slowStart::aggression))
                        .read("minShare", v -> v.share(slowStart::minShare))),
                () -> policy.slowStart(slowStart.build()));
    }
}
