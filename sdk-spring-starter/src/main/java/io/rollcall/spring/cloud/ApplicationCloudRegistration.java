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
 * Exposes this application's registration as a Spring Cloud {@link Registration}. The port is 0 until the web server
 * starts.
 *
 * <p><b>Concurrency.</b> This class is thread-safe, with one exception. During startup, the metadata map is mutable and
 * only the registering thread may use it.
 */
class ApplicationCloudRegistration implements Registration, AutoServiceRegistration {
    private final RollcallRegistration registration;
    private volatile @Nullable Map<String, String> starting;

    ApplicationCloudRegistration(RollcallRegistration registration) {
        this.registration = registration;
    }

    /** Lets listeners change the metadata of an instance that is about to be registered. */
    void begin(ServiceInstance instance) {
        starting = new LinkedHashMap<>(instance.metadata());
    }

    /** Returns the instance with the metadata changes that listeners have made. */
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

    private Optional<CloudInstance> findInstance() {
        return registration.instance().map(CloudInstance::new);
    }

    @Override
    public @Nullable String getInstanceId() {
        return findInstance().map(CloudInstance::getInstanceId).orElse(null);
    }

    @Override
    public String getServiceId() {
        return registration.service();
    }

    /** Returns the host. An auto-detected host is empty until the registration has started. */
    @Override
    public String getHost() {
        return findInstance().map(CloudInstance::getHost).orElse("");
    }

    /** Returns the port, or 0 if the web server has not started. */
    @Override
    public int getPort() {
        return findInstance().map(CloudInstance::getPort).orElse(0);
    }

    @Override
    public boolean isSecure() {
        return findInstance().map(CloudInstance::isSecure).orElse(false);
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public URI getUri() {
        return findInstance()
                .map(CloudInstance::getUri)
                .orElseThrow(() -> new IllegalStateException(
                        getServiceId() + " has no address yet. Next: wait for InstanceRegisteredEvent."));
    }

    /**
     * Returns the metadata. A listener for {@code InstancePreRegisteredEvent} can modify the map to change what is
     * registered.
     */
    @Override
    public Map<String, String> getMetadata() {
        Map<String, String> changeable = starting;
        return changeable != null
                ? changeable
                : findInstance().map(CloudInstance::getMetadata).orElse(Map.of());
    }

    @Override
    public String toString() {
        return "registration of " + getServiceId();
    }
}
