package io.rollcall.mock;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.InstanceSource;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.check.Require;
import io.rollcall.mock.internal.http.RegistryConfig;
import io.rollcall.mock.internal.http.ServerIdentity;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link MockRegistry}. Each {@link #start()} starts a new registry. Not threadsafe.
 *
 * @since 0.1
 */
public final class MockRegistryBuilder {
    final RegistryConfig config = new RegistryConfig();
    private @Nullable RegistryClock clock;

    MockRegistryBuilder() {}

    /** The address to listen on. Default: {@code 127.0.0.1}, which other machines cannot reach. */
    public MockRegistryBuilder host(String address) {
        config.host = Objects.requireNonNull(address);
        return this;
    }

    /** The port to listen on. Default: 0, any free port. */
    public MockRegistryBuilder port(int number) {
        Require.that(number >= 0 && number <= 65_535, "port", number, "0 to 65535");
        config.port = number;
        return this;
    }

    /**
     * Further host names for the registry, such as a container's name: {@code allowedHosts("registry")}. Requests with
     * another name in {@code Host} are refused with 421, because a web page could make its own domain resolve to the
     * registry. IP addresses, {@code localhost} and the {@link #host} are always allowed; {@code "*"} allows every
     * name. Default: none.
     */
    public MockRegistryBuilder allowedHosts(String... names) {
        config.allowedHosts.addAll(List.of(names));
        return this;
    }

    /**
     * The token that clients must send: {@code Authorization: Bearer …}, as the password of any user, or as
     * {@code X-Consul-Token}. Requests without it are refused with 401; the probes, the contract and the web page are
     * open, and the page asks for the token. Default: none; the registry then logs a warning if other machines can
     * reach it.
     */
    public MockRegistryBuilder token(String secret) {
        Require.that(!secret.isBlank(), "token", "blank", "at least one character");
        config.token = secret;
        return this;
    }

    /** Uses HTTPS, with the certificates and the client authentication of this context. Default: plain HTTP. */
    public MockRegistryBuilder tls(SSLContext context) {
        config.tls = Objects.requireNonNull(context);
        return this;
    }

    /**
     * Uses HTTPS.
     *
     * @param certificateChain a PEM file with the registry's certificate first
     * @param privateKey a PEM file with its key in PKCS #8, without a password
     * @throws IllegalArgumentException if a file cannot be read or used
     */
    public MockRegistryBuilder tls(Path certificateChain, Path privateKey) {
        return tls(ServerIdentity.of(certificateChain, privateKey));
    }

    /**
     * Whether the registry's web page can inject faults, drain and expire instances, and read the recorded requests.
     * Only a registry on a loopback address allows that. Default: true.
     */
    public MockRegistryBuilder pageControls(boolean allowed) {
        config.pageControls = allowed;
        return this;
    }

    /**
     * Sets whether a method of {@link MockRegistry} that changes instances updates each {@code Rollcall} in this JVM
     * before it returns. If false, callers learn of changes only over HTTP, as in production. Disable it to test
     * pushes, or to register thousands of instances one by one. Default: true.
     */
    public MockRegistryBuilder refreshCallers(boolean enabled) {
        config.refreshCallers = enabled;
        return this;
    }

    /** How long a lease lasts without a heartbeat. Default: 30 s. */
    public MockRegistryBuilder ttl(Duration duration) {
        config.ttl = duration;
        return this;
    }

    /**
     * The interval at which clients should send heartbeats; shorter than the ttl. Default: 10 s, or a third of the ttl
     * if that is less.
     */
    public MockRegistryBuilder heartbeat(Duration duration) {
        config.heartbeat = duration;
        return this;
    }

    /** How often expired leases are removed. Removals are pushed. Default: 1 s. */
    public MockRegistryBuilder sweep(Duration duration) {
        config.sweep = duration;
        return this;
    }

    /**
     * How long the registry keeps instances at most when many leases expire together, because then the network has
     * probably failed. This applies if more than 15 % of all leases (and more than one) would expire within a ttl, or
     * more than half of a service with three or more instances. These instances are listed as suspect until heartbeats
     * arrive again. Otherwise leases expire as usual. {@link Duration#ZERO} turns this off: every lease expires after
     * its ttl. Default: off, so that a test decides what expires; {@code ./rollcall registry} and relays have 5 min.
     */
    public MockRegistryBuilder preservation(Duration atMost) {
        config.preservation = atMost;
        return this;
    }

    /** How often a comment is sent on an idle event stream. Default: 5 s. */
    public MockRegistryBuilder streamBeat(Duration duration) {
        config.streamBeat = positive("streamBeat", duration);
        return this;
    }

    /**
     * How long a subscriber may read nothing before its connection is closed; checked with each stream beat. Default:
     * 30 s.
     */
    public MockRegistryBuilder streamPatience(Duration duration) {
        config.streamPatience = positive("streamPatience", duration);
        return this;
    }

    /** The maximum number of instances of all services together. Default: 100,000. */
    public MockRegistryBuilder maxInstances(int number) {
        config.maxInstances = atLeastOne("maxInstances", number);
        return this;
    }

    /** The maximum number of event streams at once. Default: 10,000. */
    public MockRegistryBuilder maxSubscribers(int number) {
        config.maxSubscribers = atLeastOne("maxSubscribers", number);
        return this;
    }

    /**
     * The maximum number of open connections. At most half of them, but at least 64, may be idle, that is, without a
     * complete request since the last response. If there are more, the connection that has been idle longest is closed.
     * At the maximum, a new connection is accepted when another one is closed. Default: 20,000.
     */
    public MockRegistryBuilder maxConnections(int number) {
        config.maxConnections = atLeastOne("maxConnections", number);
        return this;
    }

    /**
     * The maximum number of open connections from one IPv4 address or one /64 network of IPv6. If there are more, the
     * connection that has been idle longest is closed, or the new one if no connection is idle. Default: half of
     * {@link #maxConnections}, but at least 64.
     */
    public MockRegistryBuilder maxConnectionsPerAddress(int number) {
        config.maxConnectionsPerAddress = atLeastOne("maxConnectionsPerAddress", number);
        return this;
    }

    /**
     * How long the head of a request may take to arrive, and how long its body. Clients that need longer to read a
     * response must read at least 64 KiB per second. A connection that is too slow is closed. Event streams have
     * {@link #streamPatience} instead. Default: 30 s.
     *
     * @throws IllegalArgumentException if it is shorter than 1 ms or longer than 1 h
     */
    public MockRegistryBuilder requestTimeout(Duration duration) {
        boolean isInRange =
                duration.compareTo(Duration.ofMillis(1)) >= 0 && duration.compareTo(Duration.ofHours(1)) <= 0;
        Require.that(isInRange, "requestTimeout", duration, "1 ms to 1 h");
        config.requestTimeout = duration;
        return this;
    }

    /**
     * How long {@link MockRegistry#stop()} waits for responses and event streams to end normally; new requests are
     * refused with 503 meanwhile. Afterwards the remaining connections are closed. Default: 500 ms.
     */
    public MockRegistryBuilder stopTimeout(Duration atMost) {
        config.stopTimeout = positive("stopTimeout", atMost);
        return this;
    }

    /**
     * The clock, such as a {@link io.rollcall.mock.clock.VirtualClock}. Default: for each registry a clock that shows
     * the machine's time and that {@link MockRegistry#clock()} can advance.
     */
    public MockRegistryBuilder clock(RegistryClock newClock) {
        this.clock = Objects.requireNonNull(newClock);
        return this;
    }

    /**
     * The seed for the random choices of {@link MockRegistry#faults()}: shares of requests and lengths of delays.
     * Default: 0.
     */
    public MockRegistryBuilder faultSeed(long seed) {
        config.faultSeed = seed;
        return this;
    }

    /**
     * How many requests {@link MockRegistry#requests()} remembers, in at most 8 MiB and 1/64 of the largest heap; 0
     * switches it off. Default: 10,000.
     */
    public MockRegistryBuilder journalSize(int requests) {
        Require.that(requests >= 0, "journalSize", requests, "at least 0");
        config.journalSize = requests;
        return this;
    }

    /**
     * Writes a line of JSON for each request: time, client, method, path, status, milliseconds, bytes and user agent.
     * Queries and headers are not written, because they may contain secrets. If the output is too slow, lines are
     * dropped. The registry never closes it. Default: none.
     */
    public MockRegistryBuilder accessLog(OutputStream out) {
        config.accessLog = Objects.requireNonNull(out);
        return this;
    }

    /**
     * Stores the registrations in a file in this directory. At the start, the registry restores them, each with a new
     * lease. The file is replaced as a whole, at most once a second and when the registry stops. A damaged file is
     * renamed and reported in the log. Default: none.
     */
    public MockRegistryBuilder dataDirectory(Path directory) {
        config.dataDirectory = Objects.requireNonNull(directory);
        return this;
    }

    /**
     * Adds an instance that needs no heartbeats: the registry renews its lease. It is registered at each start and each
     * {@link MockRegistry#reset()}; if it is removed or expired, it stays away until then.
     */
    public MockRegistryBuilder staticInstance(RegistrationRequest registration) {
        config.staticInstances.add(registration);
        return this;
    }

    /** Where further instances come from. Default: nowhere, all register here. */
    public MockRegistryBuilder source(InstanceSource newSource) {
        config.source = Objects.requireNonNull(newSource);
        return this;
    }

    /**
     * Starts a registry, which serves requests when this method returns.
     *
     * @throws PortUnavailableException if the port is taken, or the host is not an address of this machine
     * @throws IllegalArgumentException if the heartbeat is not shorter than the ttl, a duration is under 1 ms, or the
     *     data directory cannot be used
     */
    public MockRegistry start() {
        return new MockRegistry(config.copy(clock == null ? RegistryClock.system() : clock));
    }

    private static Duration positive(String name, Duration duration) {
        Require.that(!duration.isNegative() && !duration.isZero(), name, duration, "longer than 0");
        return duration;
    }

    private static <N extends Number> N atLeastOne(String name, N number) {
        Require.that(number.longValue() >= 1, name, number, "at least 1");
        return number;
    }
}
