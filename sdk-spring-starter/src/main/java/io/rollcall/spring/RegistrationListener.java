package io.rollcall.spring;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;

/**
 * A callback that is invoked when this application registers and deregisters. Declare an implementation as a bean.
 * Listeners run in bean order, on the thread that starts or stops the registration. To observe other changes of the
 * registration, use {@link io.rollcall.event.RollcallListener}.
 *
 * @since 0.1
 */
public interface RegistrationListener {

    /**
     * Called before this application registers, after its ports are known.
     *
     * @param instance the instance to register. If the host is auto-detected, the instance has no host yet.
     * @return the instance to register, either unchanged or modified
     */
    default ServiceInstance beforeStart(ServiceInstance instance) {
        return instance;
    }

    /**
     * Called when this application has started to register. The registry may not have acknowledged the registration
     * yet.
     */
    default void afterStart(Registration registration) {}

    /**
     * Called once per registration, before the drain delay. If the context is closing, this method runs on the closing
     * thread, without a timeout. An exception is logged, and the application still deregisters.
     */
    default void beforeStop(Registration registration) {}

    /** Called after this application has deregistered. */
    default void afterStop(Registration registration) {}
}
