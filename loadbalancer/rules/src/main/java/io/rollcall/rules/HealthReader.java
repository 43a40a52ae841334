package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;

/** Reads the settings for outlier detection, slow start and load-based weights. */
final class HealthReader {
    private HealthReader() {}

    static void readOutlierDetection(Value value, ServicePolicy.Builder policy) {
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

    static void readSlowStart(Value value, ServicePolicy.Builder policy) {
        if (value.isText("off")) {
            policy.slowStart(SlowStart.disabled());
        } else if (value.isText()) {
            value.duration(window -> policy.slowStart(SlowStart.over(window)));
        } else {
            value.asValidMapping(HealthReader::readRamp).ifPresent(slowStart -> policy.slowStart(slowStart.build()));
        }
    }

    static void readLoadWeights(Value value, ServicePolicy.Builder policy) {
        value.text(
                "off, or a metric such as application_utilization",
                metric -> policy.loadWeights(metric.equals("off") ? LoadWeights.disabled() : LoadWeights.by(metric)));
    }

    private static SlowStart.Builder readRamp(Fields fields) {
        SlowStart.Builder slowStart = SlowStart.builder();
        fields.require("window", v -> v.duration(slowStart::window))
                .read("aggression", v -> v.number(slowStart::aggression))
                .read("minShare", v -> v.share(slowStart::minShare));
        return slowStart;
    }
}
