package io.rollcall.spring.cloud;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.spring.RegistrationListener;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.ResolvableType;

/**
 * Publishes Spring Cloud's registration events and invokes the matching {@link RegistrationLifecycle} beans. Event
 * listeners and lifecycle beans can change the metadata before the application registers.
 */
final class CloudRegistrationEvents implements RegistrationListener {
    private final ApplicationCloudRegistration own;
    private final ApplicationEventPublisher events;
    private final ObjectProvider<RegistrationLifecycle<?>> lifecycles;

    CloudRegistrationEvents(
            ApplicationCloudRegistration own,
            ApplicationEventPublisher events,
            ObjectProvider<RegistrationLifecycle<?>> lifecycles) {
        this.own = own;
        this.events = events;
        this.lifecycles = lifecycles;
    }

    @Override
    public ServiceInstance beforeStart(ServiceInstance instance) {
        own.begin(instance);
        try {
            events.publishEvent(new InstancePreRegisteredEvent(this, own));
            each(lifecycle -> lifecycle.postProcessBeforeStartRegister(own));
        } catch (RuntimeException e) {
            own.end(instance);
            throw e;
        }
        return own.end(instance);
    }

    /**
     * Publishes InstanceRegisteredEvent. Spring Cloud reports discovery health as UNKNOWN until it receives this event.
     */
    @Override
    public void afterStart(Registration registration) {
        each(lifecycle -> lifecycle.postProcessAfterStartRegister(own));
        events.publishEvent(new InstanceRegisteredEvent<>(this, registration.instance()));
    }

    @Override
    public void beforeStop(Registration registration) {
        each(lifecycle -> lifecycle.postProcessBeforeStopRegister(own));
    }

    @Override
    public void afterStop(Registration registration) {
        each(lifecycle -> lifecycle.postProcessAfterStopRegister(own));
    }

    @SuppressWarnings("unchecked") // The type is checked before the cast.
    private void each(Consumer<RegistrationLifecycle<ApplicationCloudRegistration>> call) {
        List<RegistrationLifecycle<?>> all = lifecycles.orderedStream().toList();
        for (RegistrationLifecycle<?> lifecycle : all) {
            Class<?> type = ResolvableType.forClass(RegistrationLifecycle.class, AopUtils.getTargetClass(lifecycle))
                    .getGeneric(0)
                    .resolve(Object.class);
            if (type.isInstance(own)) {
                call.accept((RegistrationLifecycle<ApplicationCloudRegistration>) lifecycle);
            }
        }
    }
}
