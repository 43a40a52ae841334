package io.rollcall.spring.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.rollcall.spring.internal.config.PolicyManager;

/**
 * Publishes whether the latest rule file or refresh was rejected. This class is not a {@code MeterBinder}, because
 * those are bound only if the application has Actuator. This class is thread-safe.
 */
final class ReloadGauge implements AutoCloseable {
    private final MeterRegistry meters;
    private final Gauge gauge;

    ReloadGauge(MeterRegistry meters, PolicyManager policies) {
        this.meters = meters;
        this.gauge = Gauge.builder("rollcall.reload.rejected", () -> policies.hasRejectedChange() ? 1 : 0)
                .description("1 while the latest rule file or property refresh is rejected")
                .register(meters);
    }

    @Override
    public void close() {
        meters.remove(gauge);
    }
}
