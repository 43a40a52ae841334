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
 * Configures a {@link Relay}. Not threadsafe.
 *
 * @since 0.1
 */
public final class RelayBuilder {
    final RollcallBuilder upstream;
    final List<String> registered = new ArrayList<>();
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
     * Changes the server for the site: {@code server(options -> options.port(8848).token(secret))}. Default: any free
     * port of the loopback address, without a token.
     */
    public RelayBuilder server(Consumer<RelayServerOptions> change) {
        change.accept(server);
        return this;
    }

    /** The lease of the site's instances, and the interval of their heartbeats. Default: 30 s and 10 s. */
    public RelayBuilder lease(Duration ttl, Duration newHeartbeat) {
        server.registry.ttl(ttl).heartbeat(newHeartbeat);
        this.heartbeat = newHeartbeat;
        return this;
    }

    /**
     * The services whose instances are also registered upstream, with the relay's own credentials there; a name may end
     * with {@code *}. Instances of other services are only known in the site. Default: none.
     */
    public RelayBuilder register(String... services) {
        registered.addAll(List.of(services));
        return this;
    }

    /**
     * The connection to the site's other relay, for what registers here; its URL ends with {@code /relayed}, such as
     * {@code http://relay-2:8848/relayed}. The other relay needs the same for this one. Default: none.
     */
    public RelayBuilder otherRelay(RollcallBuilder connection) {
        this.otherRelay = Objects.requireNonNull(connection);
        return this;
    }

    /** Where the relay stores what it knows, so that it can restart while the line is cut. Default: nowhere. */
    public RelayBuilder dataDirectory(Path directory) {
        this.dataDirectory = Objects.requireNonNull(directory);
        return this;
    }

    Predicate<String> isRegistered() {
        List<String> names = List.copyOf(registered);
        return service -> names.stream()
                .anyMatch(name -> name.endsWith("*")
                        ? service.startsWith(name.substring(0, name.length() - 1))
                        : service.equals(name));
    }

    /** A connection that leaves what it has registered when the relay ends. */
    static Rollcall connected(RollcallBuilder connection) {
        return connection
                .closeOnShutdown(false)
                .drainDelay(Duration.ZERO)
                .outgoingCallsTimeout(Duration.ZERO)
                .build();
    }

    /**
     * Starts the relay, which serves the site when this method returns.
     *
     * @throws io.rollcall.mock.PortUnavailableException if the port is taken
     * @throws IllegalArgumentException if a URL or the data directory cannot be used
     */
    public Relay start() {
        return new Relay(this);
    }
}
