package io.rollcall.spring.cloud;

import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.RollcallRegistration;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.util.StringUtils;

/**
 * Exposes this application's registration as a Spring Cloud {@link Registration}. The port is 0 until the web server
 * starts.
 *
 * <p><b>Concurrency.</b> This class is thread-safe, with one exception. During startup, the metadata map is mutable and
 * only the registering thread may use it.
 */
class ApplicationCloudRegistration implements Registration, AutoServiceRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationCloudRegistration.class);

    private final RollcallRegistration registration;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile @Nullable Map<String, String> pendingMetadata;

    ApplicationCloudRegistration(RollcallRegistration registration) {
        this.registration = registration;
    }

    /** Lets listeners change the metadata of an instance that is about to be registered. */
    void startMetadataEdit(ServiceInstance instance) {
        pendingMetadata = new LinkedHashMap<>(instance.metadata());
    }

    /** Returns the instance with the metadata changes that listeners have made. */
    ServiceInstance finishMetadataEdit(ServiceInstance instance) {
        Map<String, String> metadata = pendingMetadata;
        pendingMetadata = null;
        if (metadata == null || metadata.equals(instance.metadata())) {
            return instance;
        }
        ServiceInstance.Builder builder = instance.toBuilder();
        instance.metadata().keySet().forEach(builder::removeMetadata);
        return builder.metadata(metadata).build();
    }

    private Optional<CloudInstance> findInstance() {
        return registration.instance().map(CloudInstance::new);
    }

    @Override
    public @Nullable String getInstanceId() {
        String id = findInstance().map(CloudInstance::getInstanceId).orElse(null);
        if (!StringUtils.hasLength(id)) {
            warnAboutEarlyUse();
        }
        return id;
    }

    @Override
    public String getServiceId() {
        return registration.service();
    }

    /** Returns the host. An auto-detected host is empty until the registration has started. */
    @Override
    public String getHost() {
        String host = findInstance().map(CloudInstance::getHost).orElse("");
        if (host.isEmpty()) {
            warnAboutEarlyUse();
        }
        return host;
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
        Map<String, String> mutableMetadata = pendingMetadata;
        if (mutableMetadata != null) {
            return mutableMetadata;
        }
        Optional<CloudInstance> instance = findInstance();
        if (instance.isEmpty()) {
            warnAboutEarlyUse();
        }
        return instance.map(CloudInstance::getMetadata).orElse(Map.of());
    }

    private void warnAboutEarlyUse() {
        if (warned.compareAndSet(false, true)) {
            LOG.warn("Spring Cloud's Registration was used while this application is not registered. Its id and host"
                    + " may be empty, and its metadata is read-only. Next: read it after InstanceRegisteredEvent,"
                    + " and add metadata in a listener for InstancePreRegisteredEvent.");
        }
    }

    @Override
    public String toString() {
        return "registration of " + getServiceId();
    }
}
