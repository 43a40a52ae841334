package com.example;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.rollcall.Rollcall;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.metrics.RollcallObservations;
import java.time.Duration;

class Rollcalls {
    static Rollcall create(String registry, MeterRegistry meters) {
        var calls = ObservationRegistry.create();
        var timers = new DefaultMeterObservationHandler(meters);
        calls.observationConfig().observationHandler(timers);
        return Rollcall.builder()
                .registry(registry)
                .defaultPolicy(policy -> policy.timeout(Duration.ofSeconds(5)))
                .listener(RollcallMetrics.of(meters))
                .callObserver(RollcallObservations.of(calls))
                .closeOnShutdown(false) // The application decides the order.
                .build();
    }
}
