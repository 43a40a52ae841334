package io.rollcall.spring.autoconfigure;

import io.rollcall.spring.internal.registration.DefaultRollcallRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.context.restart.PauseHandler;

/**
 * Takes the instance out of service on {@code /actuator/pause}, and restores its status on {@code /actuator/resume}.
 *
 * <p>Before Spring Cloud Commons 5.0.4, the resume endpoint never calls a handler. A paused instance would stay out of
 * service, so this handler does not pause with those versions. This class is thread-safe.
 */
class RegistrationPauseHandler implements PauseHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationPauseHandler.class);
    private static final String VERSIONS_WITHOUT_RESUME = "4\\..*|5\\.0\\.[0-3]\\b.*";

    private final ObjectProvider<DefaultRollcallRegistration> registration;
    private final @Nullable String version;

    /**
     * Creates the handler.
     *
     * @param version the version of Spring Cloud Commons, or null if it is unknown
     */
    RegistrationPauseHandler(ObjectProvider<DefaultRollcallRegistration> registration, @Nullable String version) {
        this.registration = registration;
        this.version = version;
    }

    @Override
    public void pause() {
        if (version != null && version.matches(VERSIONS_WITHOUT_RESUME)) {
            LOG.warn(
                    "This instance stays in service, because /actuator/resume does not work in Spring Cloud Commons {}."
                            + " Next: set the status with /actuator/serviceregistry, or upgrade to 5.0.4.",
                    version);
        } else {
            registration.ifAvailable(DefaultRollcallRegistration::pause);
        }
    }

    @Override
    public void resume() {
        registration.ifAvailable(DefaultRollcallRegistration::resume);
    }
}
