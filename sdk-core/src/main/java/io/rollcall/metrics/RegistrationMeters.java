package io.rollcall.metrics;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;

/** The gauges of one active registration. This class is thread-safe. */
final class RegistrationMeters {
    private final MeterGroup meters;
    private final Registration registration;
    private volatile boolean healthy = true;

    RegistrationMeters(MeterGroup parentGroup, Registration registration) {
        ServiceInstance instance = registration.instance();
        this.meters =
                parentGroup.withTag(RollcallMetrics.SERVICE, instance.service()).withTag("instance.id", instance.id());
        this.registration = registration;
        meters.gauge(
                "rollcall.registration.registered",
                "1 if the instance is registered or draining, otherwise 0",
                this,
                RegistrationMeters::registeredGaugeValue);
        meters.gauge(
                "rollcall.registration.healthy",
                "1 if all health checks of the instance are up or it has no checks, otherwise 0",
                this,
                self -> self.healthy ? 1 : 0);
    }

    private int registeredGaugeValue() {
        return switch (registration.state()) {
            case REGISTERED, DRAINING -> 1;
            case REGISTERING, LOST, CLOSED, ABANDONED, SUPERSEDED -> 0;
        };
    }

    boolean belongsTo(Registration other) {
        return registration == other;
    }

    void setHealthy(boolean healthy) {
        this.healthy = healthy;
    }

    void remove() {
        meters.remove();
    }
}
