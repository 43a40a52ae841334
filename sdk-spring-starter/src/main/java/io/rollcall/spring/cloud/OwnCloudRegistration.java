package io.rollcall.spring.cloud;

import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.RollcallRegistration;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * This application's registration in Spring Cloud's form. Until the web server listens it has no port.
 *
 * <p><b>Concurrency.</b> Threadsafe, except for the metadata while the registration starts: it may be changed then, by
 * the thread that starts it.
 */
class OwnCloudRegistration implements Registration, AutoServiceRegistration {
    private final RollcallRegistration registration;
    private volatile @Nullable Map<String, String> starting;

    OwnCloudRegistration(RollcallRegistration registration) {
        this.registration = registration;
    }

    /** Lets listeners change the metadata of an instance that is about to be registered. */
    void begin(ServiceInstance instance) {
        starting = new LinkedHashMap<>(instance.metadata());
    }

    /** The instance with the metadata as listeners left it. */
    ServiceInstance end(ServiceInstance instance) {
        Map<String, String> metadata = starting;
        starting = null;
        if (metadata == null || metadata.equals(instance.metadata())) {
            return instance;
        }
        ServiceInstance.Builder changed = instance.toBuilder();
        instance.metadata().keySet().forEach(changed::removeMetadata);
        return changed.metadata(metadata).build();
    }

    private Optional<CloudInstance> known() {
        return registration.instance().map(CloudInstance::new);
    }

    @Override
    public @Nullable String getInstanceId() {
        return known().map(CloudInstance::getInstanceId).orElse(null);
    }

    @Override
    public String getServiceId() {
        return registration.service();
    }

    /** Empty until the registration has started, if the host is detected. */
    @Override
    public String getHost() {
        return known().map(CloudInstance::getHost).orElse("");
    }

    /** 0 until the web server listens. */
    @Override
    public int getPort() {
        return known().map(CloudInstance::getPort).orElse(0);
    }

    @Override
    public boolean isSecure() {
        return known().map(CloudInstance::isSecure).orElse(false);
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public URI getUri() {
        return known().map(CloudInstance::getUri)
                .orElseThrow(() -> new IllegalStateException(
                        getServiceId() + " has no address yet. Next: wait for InstanceRegisteredEvent."));
    }

    /** While {@code InstancePreRegisteredEvent} is published, what is put here is registered. */
    @Override
    public Map<String, String> getMetadata() {
        Map<String, String> changeable = starting;
        return changeable != null
                ? changeable
                : known().map(CloudInstance::getMetadata).orElse(Map.of());
    }

    @Override
    public String toString() {
        return "registration of " + getServiceId();
    }
}
