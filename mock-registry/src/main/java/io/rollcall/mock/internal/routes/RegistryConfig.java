package io.rollcall.mock.internal.routes;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.relay.InstanceSource;
import io.rollcall.mock.internal.store.LeaseConfig;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a registry and their defaults. {@link io.rollcall.mock.MockRegistryBuilder} documents and sets these
 * values. Each registry gets a copy that is never modified.
 */
public final class RegistryConfig implements Cloneable {
    private static final long HEAP = Runtime.getRuntime().maxMemory();

    public String host = "127.0.0.1";
    public int port;
    public Set<String> allowedHosts = new TreeSet<>();
    public @Nullable String token;
    public @Nullable SSLContext tls;
    public boolean pageControls = true;
    public boolean refreshCallers = true;
    public Duration ttl = Duration.ofSeconds(30);
    public @Nullable Duration heartbeat;
    public Duration sweep = Duration.ofSeconds(1);
    public Duration preservation = Duration.ZERO;
    public Duration streamBeat = Duration.ofSeconds(5);
    public Duration streamStallTimeout = Duration.ofSeconds(30);
    /** The memory limit for registered instances, in bytes. */
    public long instanceBytes = HEAP / 10 * 4;
    /** The memory limit for event stream subscriptions, in bytes. */
    public long subscriptionBytes = HEAP / 10;
    /**
     * The memory limit for unsent responses and events, in bytes. Incomplete requests have a separate limit of 50% of
     * this value.
     */
    public long unsentBytes = HEAP / 100 * 15;

    public int maxInstances = 100_000;
    public int maxSubscribers = 10_000;
    public int maxConnections = 20_000;
    public int maxConnectionsPerAddress;
    public Duration requestTimeout = Duration.ofSeconds(30);
    public Duration stopTimeout = Duration.ofMillis(500);
    public RegistryClock clock = RegistryClock.system();
    public long faultSeed;
    public int journalSize = 10_000;
    public @Nullable OutputStream accessLog;
    public @Nullable Path dataDirectory;
    public List<RegistrationRequest> staticInstances = new ArrayList<>();
    public @Nullable InstanceSource source;

    /**
     * Copies these settings for a new registry.
     *
     * @param own the new registry's clock
     */
    public RegistryConfig copy(RegistryClock own) {
        try {
            RegistryConfig copy = (RegistryConfig) clone();
            copy.allowedHosts = new TreeSet<>(allowedHosts);
            copy.allowedHosts.add(host);
            copy.staticInstances = List.copyOf(staticInstances);
            copy.clock = own;
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** @throws IllegalArgumentException if the lease durations are inconsistent */
    public LeaseConfig leases() {
        Duration usual = Collections.min(List.of(Duration.ofSeconds(10), ttl.dividedBy(3)));
        return new LeaseConfig(ttl, Objects.requireNonNullElse(heartbeat, usual), sweep, preservation);
    }

    /** Returns whether the web UI may inject faults, modify instances and read the request journal. */
    boolean controlsPage() throws UnknownHostException {
        return pageControls && InetAddress.getByName(host).isLoopbackAddress();
    }
}
