package io.rollcall.spring.internal.dev;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.PortUnavailableException;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.config.PropertyApplier;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link MockRegistry} for this application on the loopback address. Spring destroys this bean after the
 * {@link io.rollcall.Rollcall} bean, so the application can still deregister. This class is thread-safe.
 */
public final class EmbeddedRegistry implements DevRegistry, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedRegistry.class);
    private static final String PORT_PROPERTY = "rollcall.dev-registry.port";

    private final int port;
    private @Nullable MockRegistry registry;

    /**
     * Creates the registry without starting it.
     *
     * @param port the port to listen on, or 0 for any free port
     */
    public EmbeddedRegistry(int port) {
        this.port = port;
    }

    /**
     * Starts the registry if it is not running yet, and returns its URL.
     *
     * @throws InvalidSettingException if the port is out of range or already in use
     */
    @Override
    public synchronized URI start() {
        MockRegistry server = registry;
        if (server == null) {
            server = startOn(port);
            registry = server;
            LOG.warn(
                    "Started a development registry in this process, with a web UI at {}/. Other processes can use"
                            + " it by setting rollcall.registry to that URL. The registry stops with this application. Next:"
                            + " in production, set rollcall.registry.",
                    server.uri());
        }
        return server.uri();
    }

    private static MockRegistry startOn(int port) {
        MockRegistryBuilder builder = MockRegistry.builder();
        PropertyApplier.apply(PORT_PROPERTY, port, builder::port);
        try {
            return builder.start();
        } catch (PortUnavailableException e) {
            InvalidSettingException exception = new InvalidSettingException(
                    PORT_PROPERTY,
                    port + " (expected: a free port)",
                    "Choose another port. To share the registry of another application on that port, set rollcall.registry"
                            + " to http://localhost:" + port + " instead.");
            exception.initCause(e);
            throw exception;
        }
    }

    @Override
    public synchronized void close() {
        if (registry != null) {
            registry.close();
        }
    }
}
