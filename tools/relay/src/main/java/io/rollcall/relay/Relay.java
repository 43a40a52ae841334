package io.rollcall.relay;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The registry of a site at the edge. It follows another registry, of any kind, and serves the site from memory; while
 * the line there is cut, the site's instances still find each other, and new ones register.
 *
 * <pre>{@code
 * try (Relay relay = Relay.to(Rollcall.builder().registry("consul://consul.example:8500"))
 *         .register("till-*")
 *         .dataDirectory(Path.of("/var/lib/relay"))
 *         .start()) {
 *     serve(relay.uri()); // Rollcall's own protocol, for the clients of the site
 * }
 * }</pre>
 *
 * <p>Threadsafe.
 *
 * @since 0.1
 */
public final class Relay implements AutoCloseable {
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread daemon = new Thread(task, "rollcall-relay");
                daemon.setDaemon(true);
                return daemon;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    private final Forwarding above;
    private final @Nullable Forwarding beside;
    private final MockRegistry server;

    Relay(RelayBuilder from) {
        Path directory = from.dataDirectory;
        if (directory != null) {
            from.upstream.snapshotDirectory(directory.resolve("upstream"));
            from.server.registry.dataDirectory(directory.resolve("site"));
        }
        Rollcall upstream = RelayBuilder.connected(from.upstream);
        this.above = new Forwarding(upstream, from.isRegistered());
        this.beside = from.otherRelay == null
                ? null
                : new Forwarding(RelayBuilder.connected(from.otherRelay), service -> true);
        SiteServices services = new SiteServices(
                upstream, above, beside, new StoredServices(directory), thread, SiteServices.MOST_FOLLOWED);
        try {
            this.server = from.server.registry.source(services).start();
        } catch (RuntimeException e) {
            end();
            throw e;
        }
        services.start(server, from.heartbeat);
    }

    /**
     * A builder for a relay.
     *
     * @param upstream the connection to the other registry
     */
    public static RelayBuilder to(RollcallBuilder upstream) {
        return new RelayBuilder(upstream);
    }

    /** The URL for clients on this machine. */
    public URI uri() {
        return server.uri();
    }

    /**
     * Ends the relay. What it has registered elsewhere stays there until the leases expire, so that the site's other
     * relay, or this one after a restart, can go on.
     */
    @Override
    public void close() {
        server.close();
        end();
    }

    private void end() {
        thread.shutdown();
        try {
            thread.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        above.close();
        if (beside != null) {
            beside.close();
        }
    }
}
