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
    private final ApplicationCloudRegistration cloudRegistration;
    private final ApplicationEventPublisher events;
    private final ObjectProvider<RegistrationLifecycle<?>> lifecycles;

    CloudRegistrationEvents(
            ApplicationCloudRegistration cloudRegistration,
            ApplicationEventPublisher events,
            ObjectProvider<RegistrationLifecycle<?>> lifecycles) {
        this.cloudRegistration = cloudRegistration;
        this.events = events;
        this.lifecycles = lifecycles;
    }

    @Override
    public ServiceInstance beforeStart(ServiceInstance instance) {
        cloudRegistration.startMetadataEdit(instance);
        try {
            events.publishEvent(new InstancePreRegisteredEvent(this, cloudRegistration));
            forEachLifecycle(lifecycle -> lifecycle.postProcessBeforeStartRegister(cloudRegistration));
        } catch (RuntimeException e) {
            cloudRegistration.finishMetadataEdit(instance);
            throw e;
        }
        return cloudRegistration.finishMetadataEdit(instance);
    }

    /**
     * Publishes InstanceRegisteredEvent. Spring Cloud reports discovery health as UNKNOWN until it receives this event.
     */
    @Override
    public void afterStart(Registration registration) {
        forEachLifecycle(lifecycle -> lifecycle.postProcessAfterStartRegister(cloudRegistration));
        events.publishEvent(new InstanceRegisteredEvent<>(this, registration.instance()));
    }

    @Override
    public void beforeStop(Registration registration) {
        forEachLifecycle(lifecycle -> lifecycle.postProcessBeforeStopRegister(cloudRegistration));
    }

    @Override
    public void afterStop(Registration registration) {
        forEachLifecycle(lifecycle -> lifecycle.postProcessAfterStopRegister(cloudRegistration));
    }

    @SuppressWarnings("unchecked") // The type is checked before the cast.
    private void forEachLifecycle(Consumer<RegistrationLifecycle<ApplicationCloudRegistration>> action) {
        List<RegistrationLifecycle<?>> beans = lifecycles.orderedStream().toList();
        for (RegistrationLifecycle<?> lifecycle : beans) {
            Class<?> type = ResolvableType.forClass(RegistrationLifecycle.class, AopUtils.getTargetClass(lifecycle))
                    .getGeneric(0)
                    .resolve(Object.class);
            if (type.isInstance(cloudRegistration)) {
                action.accept((RegistrationLifecycle<ApplicationCloudRegistration>) lifecycle);
            }
        }
    }
}
