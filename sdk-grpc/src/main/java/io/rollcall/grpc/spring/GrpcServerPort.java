package io.rollcall.grpc.spring;

import io.rollcall.model.Metadata;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.internal.registration.ListeningPorts;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycleEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/**
 * Provides the ports of Spring Boot's gRPC server and of the web server, if there is one.
 *
 * <p><em>Concurrency:</em> the thread that starts the context writes the port, and any thread may read it.
 */
class GrpcServerPort implements ListeningPorts, ApplicationListener<GrpcServerLifecycleEvent> {
    private final ObjectProvider<ListeningPorts> portProviders;
    private final GrpcServerProperties server;
    private final ObjectProvider<RollcallRegistration> registration;
    private volatile int port;

    /**
     * Creates the port provider.
     *
     * @param portProviders all {@code ListeningPorts} beans, including this one
     */
    GrpcServerPort(
            ObjectProvider<ListeningPorts> portProviders,
            GrpcServerProperties server,
            ObjectProvider<RollcallRegistration> registration) {
        this.portProviders = portProviders;
        this.server = server;
        this.registration = registration;
    }

    /** Returns false, because registration must follow the start of the server, and end before the server stops. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(GrpcServerLifecycleEvent event) {
        if (event instanceof GrpcServerStartedEvent startedEvent) {
            onServerStarted(startedEvent);
        } else if (event instanceof GrpcServerShutdownEvent shutdownEvent) {
            onServerShutdown(shutdownEvent);
        }
    }

    /** Records the server's port. An in-process server has no port and is ignored. */
    private void onServerStarted(GrpcServerStartedEvent event) {
        if (event.getPort() > 0) {
            port = event.getPort();
        }
    }

    /**
     * Drains and deregisters the instance just before the gRPC server stops. This listener is needed because Spring
     * Boot stops the gRPC server before other beans.
     */
    private void onServerShutdown(GrpcServerShutdownEvent event) {
        if (event.getServer().getPort() > 0) {
            registration.ifAvailable(RollcallRegistration::stop);
        }
    }

    private ListeningPorts webPorts() {
        return portProviders.stream()
                .filter(ports -> !(ports instanceof GrpcServerPort))
                .findFirst()
                .orElse(NONE);
    }

    @Override
    public int mainPort() {
        int webPort = webPorts().mainPort();
        return webPort == 0 ? port : webPort;
    }

    @Override
    public @Nullable String host() {
        InetAddress address = server.getAddress();
        if (webPorts().mainPort() != 0) {
            return webPorts().host();
        }
        return address == null || address.isAnyLocalAddress() ? null : address.getHostAddress();
    }

    @Override
    public boolean secure() {
        GrpcServerProperties.Ssl ssl = server.getSsl();
        return webPorts().mainPort() == 0
                ? ssl.getBundle() != null && !Boolean.FALSE.equals(ssl.getEnabled())
                : webPorts().secure();
    }

    /** Returns the web server's metadata plus the gRPC port, which {@code instance.port("grpc")} reads. */
    @Override
    public Map<String, String> metadata() {
        Map<String, String> metadata = new HashMap<>(webPorts().metadata());
        if (port != 0) {
            metadata.put(Metadata.PORT_PREFIX + "grpc", Integer.toString(port));
        }
        return metadata;
    }
}
