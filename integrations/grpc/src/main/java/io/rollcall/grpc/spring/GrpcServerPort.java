package io.rollcall.grpc.spring;

import io.rollcall.model.Metadata;
import io.rollcall.spring.ListeningPorts;
import io.rollcall.spring.RollcallRegistration;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/**
 * The ports of the web server, if there is one, and that of Boot's gRPC server.
 *
 * <p><em>Concurrency:</em> the port is written by the thread that starts the context, and read by any.
 */
final class GrpcServerPort implements ListeningPorts {
    private final ObjectProvider<ListeningPorts> all;
    private final GrpcServerProperties server;
    private final ObjectProvider<RollcallRegistration> registration;
    private volatile int port;

    /** @param all this bean among them */
    GrpcServerPort(
            ObjectProvider<ListeningPorts> all,
            GrpcServerProperties server,
            ObjectProvider<RollcallRegistration> registration) {
        this.all = all;
        this.server = server;
        this.registration = registration;
    }

    /** A server for calls within the process has no port. */
    @EventListener
    void started(GrpcServerStartedEvent event) {
        if (event.getPort() > 0) {
            port = event.getPort();
        }
    }

    /** Boot is about to stop the server, before all else: it waits until callers know. */
    @EventListener
    void stopping(GrpcServerShutdownEvent event) {
        if (event.getServer().getPort() > 0) {
            registration.ifAvailable(RollcallRegistration::stop);
        }
    }

    private ListeningPorts web() {
        return all.stream().filter(ports -> ports != this).findFirst().orElse(NONE);
    }

    @Override
    public int main() {
        int web = web().main();
        return web == 0 ? port : web;
    }

    @Override
    public @Nullable String host() {
        InetAddress own = server.getAddress();
        if (web().main() != 0) {
            return web().host();
        }
        return own == null || own.isAnyLocalAddress() ? null : own.getHostAddress();
    }

    @Override
    public boolean secure() {
        GrpcServerProperties.Ssl ssl = server.getSsl();
        return web().main() == 0 ? ssl.getBundle() != null && !Boolean.FALSE.equals(ssl.getEnabled()) : web().secure();
    }

    /** With the port as {@code instance.port("grpc")} reads it. */
    @Override
    public Map<String, String> actuator() {
        Map<String, String> metadata = new HashMap<>(web().actuator());
        if (port != 0) {
            metadata.put(Metadata.PORT_PREFIX + "grpc", Integer.toString(port));
        }
        return metadata;
    }
}
