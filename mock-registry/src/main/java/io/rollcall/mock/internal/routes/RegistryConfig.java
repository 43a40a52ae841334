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
    private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory();

    public String host = "127.0.0.1";
    public int port;
    public Set<String> allowedHosts = new TreeSet<>();
    public @Nullable String token;
    public @Nullable SSLContext tls;
    public boolean webUiControls = true;
    public boolean refreshCallers = true;
    public Duration ttl = Duration.ofSeconds(30);
    public @Nullable Duration heartbeat;
    public Duration sweepInterval = Duration.ofSeconds(1);
    public Duration selfPreservation = Duration.ZERO;
    public Duration streamKeepAlive = Duration.ofSeconds(5);
    public Duration streamStallTimeout = Duration.ofSeconds(30);
    /** The memory limit for registered instances, in bytes. */
    public long instanceBytes = MAX_HEAP_BYTES / 10 * 4;
    /** The memory limit for event stream subscriptions, in bytes. */
    public long subscriptionBytes = MAX_HEAP_BYTES / 10;
    /**
     * The memory limit for unsent responses and events, in bytes. Incomplete requests have a separate limit of 50% of
     * this value.
     */
    public long unsentBytes = MAX_HEAP_BYTES / 100 * 15;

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
     * @param registryClock the new registry's clock
     */
    public RegistryConfig copy(RegistryClock registryClock) {
        try {
            RegistryConfig copy = (RegistryConfig) clone();
            copy.allowedHosts = new TreeSet<>(allowedHosts);
            copy.allowedHosts.add(host);
            copy.staticInstances = List.copyOf(staticInstances);
            copy.clock = registryClock;
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** @throws IllegalArgumentException if the lease durations are inconsistent */
    public LeaseConfig leases() {
        Duration defaultHeartbeat = Collections.min(List.of(Duration.ofSeconds(10), ttl.dividedBy(3)));
        return new LeaseConfig(
                ttl, Objects.requireNonNullElse(heartbeat, defaultHeartbeat), sweepInterval, selfPreservation);
    }

    /** Returns whether the web UI may inject faults, modify instances and read the request journal. */
    boolean allowsWebUiControls() throws UnknownHostException {
        return webUiControls && InetAddress.getByName(host).isLoopbackAddress();
    }
}
