package io.rollcall.relay;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A builder for {@link Relay}. This class is not thread-safe.
 *
 * @since 0.1
 */
public final class RelayBuilder {
    final RollcallBuilder upstream;
    final List<String> forwardedServices = new ArrayList<>();
    final RelayServerOptions server = new RelayServerOptions();
    Duration heartbeat = Duration.ofSeconds(10);

    @Nullable
    RollcallBuilder otherRelay;

    @Nullable
    Path dataDirectory;

    RelayBuilder(RollcallBuilder upstream) {
        this.upstream = upstream;
    }

    /**
     * Configures the server that the site's clients connect to, as in {@code server(options ->
     * options.port(8848).token(secret))}. By default, the server listens on a free loopback port and requires no token.
     */
    public RelayBuilder server(Consumer<RelayServerOptions> customizer) {
        Objects.requireNonNull(customizer, "server: customizer");
        customizer.accept(server);
        return this;
    }

    /** Sets the lease TTL and the heartbeat interval for the site's instances. The defaults are 30 s and 10 s. */
    public RelayBuilder lease(Duration ttl, Duration heartbeat) {
        server.registry.ttl(ttl).heartbeat(heartbeat);
        this.heartbeat = heartbeat;
        return this;
    }

    /**
     * Registers the instances of the given services in the upstream registry, too. The relay uses its own credentials
     * for these registrations. A trailing {@code *} in a service name is a wildcard. Instances of other services are
     * visible only within the site. By default, no service is registered upstream.
     */
    public RelayBuilder register(String... services) {
        for (String service : Objects.requireNonNull(services, "register: services")) {
            Objects.requireNonNull(service, "register: services");
        }
        forwardedServices.addAll(List.of(services));
        return this;
    }

    /**
     * Sets the connection to the site's other relay. This relay forwards its registrations to the other relay. The URL
     * must end with {@code /relayed}, as in {@code http://relay-2:8848/relayed}. Configure each of the two relays with
     * the address of the other relay. By default, the site has only one relay.
     */
    public RelayBuilder otherRelay(RollcallBuilder connection) {
        this.otherRelay = Objects.requireNonNull(connection, "otherRelay: connection");
        return this;
    }

    /**
     * Sets the directory in which the relay stores its state, so that it can restart while the site is offline. By
     * default, the state is kept only in memory.
     */
    public RelayBuilder dataDirectory(Path directory) {
        this.dataDirectory = Objects.requireNonNull(directory, "dataDirectory: directory");
        return this;
    }

    Predicate<String> forwardingFilter() {
        List<String> names = List.copyOf(forwardedServices);
        return service -> names.stream()
                .anyMatch(name -> name.endsWith("*")
                        ? service.startsWith(name.substring(0, name.length() - 1))
                        : service.equals(name));
    }

    /** Builds a connection that has no shutdown hook and closes without delay. */
    static Rollcall buildConnection(RollcallBuilder connection) {
        return connection
                .closeOnShutdown(false)
                .drainDelay(Duration.ZERO)
                .outgoingCallsTimeout(Duration.ZERO)
                .build();
    }

    /**
     * Starts the relay. The relay accepts requests when this method returns.
     *
     * @throws io.rollcall.mock.PortUnavailableException if the port is already in use
     * @throws IllegalArgumentException if a URL or the data directory is invalid
     */
    public Relay start() {
        return new Relay(this);
    }
}
