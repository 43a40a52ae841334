package io.rollcall.spring;

import io.rollcall.model.InstanceStatus;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * The registered status follows the application's readiness: STARTING until it first accepts traffic, then UP, and
 * DRAINING while it refuses traffic. A status that was set in other ways is kept.
 *
 * <p>Only {@link org.springframework.boot.SpringApplication} announces readiness: a context that was started without it
 * is UP at once.
 */
class Readiness implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    /** A bean that SpringApplication adds to each context that it starts. */
    private static final String ARGUMENTS = "springApplicationArguments";

    private final RollcallRegistration registration;
    private final ApplicationContext context;

    Readiness(RollcallRegistration registration, ApplicationContext context) {
        this.registration = registration;
        this.context = context;
    }

    /** The status to register with, before anything is announced. */
    static InstanceStatus initialStatus(ApplicationContext context) {
        return context.containsLocalBean(ARGUMENTS) ? InstanceStatus.STARTING : InstanceStatus.UP;
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        boolean ofAnotherContext = event.getSource() instanceof ApplicationContext source && source != context;
        if (!ofAnotherContext) {
            registration.readiness(event.getState() == ReadinessState.ACCEPTING_TRAFFIC);
        }
    }
}
