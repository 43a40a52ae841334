package io.rollcall.mock;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.clock.RegistryClock.Repeating;
import io.rollcall.mock.fault.Faults;
import io.rollcall.mock.instance.LeasedInstance;
import io.rollcall.mock.instance.RefusedException;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.data.DataDirectory;
import io.rollcall.mock.internal.data.RegistryData;
import io.rollcall.mock.internal.fault.FaultPlan;
import io.rollcall.mock.internal.http.RegistryConfig;
import io.rollcall.mock.internal.journal.RequestJournal;
import io.rollcall.mock.internal.store.DrainOrders;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.Origin;
import io.rollcall.mock.internal.store.UpdateResult;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.mock.upstream.Upstream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A registry server in this process: HTTP over an in-memory map.
 *
 * <pre>{@code
 * try (MockRegistry registry = MockRegistry.start()) {
 *     callWith(registry.uri());
 * }
 * }</pre>
 *
 * <p>When a method that changes instances returns, each {@code Rollcall} in this JVM that is connected to
 * {@link #uri()} uses the new state, so a test need not wait. Other processes and clients of the emulated protocols may
 * lag. So do all callers while the registry is stopped or a fault affects its pushes.
 *
 * <p>It can be stopped, restarted with its instances and restarted empty, always on the same port, so that a test can
 * show how a client copes. Each start is a new incarnation: revisions begin again.
 *
 * <p><b>Concurrency.</b> Threadsafe. Starting and stopping happen under one lock; everything else reads the current
 * incarnation through one volatile field.
 */
public final class MockRegistry implements AutoCloseable {
    private static final Logger LOG = System.getLogger(MockRegistry.class.getName());
    private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

    private final RegistryConfig config;
    private final InetSocketAddress address;
    private final URI uri;
    private final FaultPlan faults;
    private final RequestJournal journal;
    private final @Nullable DataDirectory directory;
    private final Repeating saver;
    private volatile Incarnation current;
    private final List<Upstream> upstreams = new ArrayList<>();
    private final AddedInstances added = new AddedInstances();
    private volatile boolean running = true;
    /** Held while the registry is stopped, so that no other process gets its port. */
    private @Nullable HeldPort port;
    /** What was lost with the last stop. Clients serve that until they hear that it was removed. */
    private RegistryData retained = RegistryData.of(List.of());

    MockRegistry(RegistryConfig config) {
        this.config = config;
        this.faults = new FaultPlan(config.clock, config.faultSeed);
        this.journal = new RequestJournal(config.clock, config.journalSize);
        this.directory = config.dataDirectory == null ? null : DataDirectory.open(config.dataDirectory);
        this.current = begin();
        this.address = current.address();
        this.uri = current.uri();
        this.saver = directory == null
                ? () -> {}
                : config.clock.every("rollcall-mock-saver-" + port(), SAVE_PERIOD, this::saveWhileRunning);
        warnIfOpen();
    }

    private Incarnation begin() {
        try {
            RegistryData saved = directory == null ? RegistryData.of(List.of()) : directory.read();
            return Incarnation.start(config, config.port, saved, faults, journal);
        } catch (RuntimeException failure) {
            closeDirectory();
            throw failure;
        }
    }

    private void warnIfOpen() {
        if (config.token == null && !address.getAddress().isLoopbackAddress()) {
            LOG.log(
                    Level.WARNING,
                    "The registry at {0} has no token: everyone who can reach it can read and change everything. Next:"
                            + " start it with --token-file (in Java: token), or on 127.0.0.1.",
                    uri);
        }
    }

    /** Afterwards leases expire, because the registry cannot receive heartbeats. */
    private void saveWhileRunning() {
        if (running) {
            save();
        }
    }

    private void save() {
        Incarnation now = current;
        if (directory != null) {
            directory.save(
                    List.of(
                            now.id(),
                            now.store().revision(),
                            now.store().drains().all()),
                    now::registrations);
        }
    }

    private void closeDirectory() {
        if (directory != null) {
            directory.close();
        }
    }

    /**
     * Starts an empty registry on a free port of the loopback address, with the defaults of
     * {@link MockRegistryBuilder}.
     */
    public static MockRegistry start() {
        return builder().start();
    }

    /** A builder, to change the defaults. */
    public static MockRegistryBuilder builder() {
        return new MockRegistryBuilder();
    }

    /** The URL for clients on this machine, such as {@code http://127.0.0.1:40123}. It never changes. */
    public URI uri() {
        return uri;
    }

    /** The port of the registry. It never changes. */
    public int port() {
        return address.getPort();
    }

    /** The id of the current start of the registry, which clients receive as {@code X-Rollcall-Incarnation}. */
    public String incarnation() {
        return current.id();
    }

    /** How long a lease lasts without a heartbeat. */
    public Duration ttl() {
        return config.leases().ttl();
    }

    /** The services that have live instances, in the order of their names. */
    public List<RegisteredService> services() {
        return current.store().services();
    }

    /** The live instances of a service in the order of their ids; empty if there are none. */
    public List<RegisteredInstance> instances(String service) {
        return current.store().snapshot(service).instances();
    }

    /** All live instances. */
    public List<RegisteredInstance> instances() {
        return services().stream()
                .flatMap(service -> instances(service.name()).stream())
                .toList();
    }

    /**
     * Adds the server at {@code baseUrl}, such as a WireMock stub, as an instance of {@code service}. The instance has
     * no lease. It stays until {@link #reset()}, {@link #restartEmpty()} or its removal.
     *
     * @param baseUrl {@code http://host:port}, or {@code https://host:port} for a secure instance
     * @return the instance, whose id other methods take
     * @throws IllegalArgumentException if the URL has another form
     * @throws RefusedException if a value is invalid, or there is no room
     */
    public RegisteredInstance add(String service, String baseUrl) {
        return add(service, baseUrl, instance -> {});
    }

    /**
     * Adds a server as {@link #add(String, String)} does, with a version or other metadata.
     *
     * <pre>{@code
     * registry.add("user-service", users.getHttpBaseUrl(), instance -> instance.version("2.0.0"));
     * }</pre>
     */
    public RegisteredInstance add(String service, String baseUrl, Consumer<RegistrationRequest.Builder> options) {
        RegistrationRequest.Builder request = AddedInstances.request(service, baseUrl);
        options.accept(request);
        return refreshed(service, added.add(current.store(), request.build()));
    }

    /**
     * Registers an instance like an HTTP client, with a lease of one {@link #ttl()}.
     *
     * @return the registered instance
     * @throws RefusedException if a newer generation is registered, or there is no room
     */
    public RegisteredInstance register(RegistrationRequest registration) {
        return refreshed(registration.instance().serviceName(), renew(registration));
    }

    /** Registers an instance without refreshing callers. */
    RegisteredInstance renew(RegistrationRequest registration) {
        RegisteredInstance instance = current.store().register(registration);
        added.remove(instance.serviceName(), instance.id());
        return instance;
    }

    void refreshCallers(String service) {
        current.refreshCallers(service::equals, false);
    }

    private <T> T refreshed(String service, T result) {
        refreshCallers(service);
        return result;
    }

    /**
     * Removes an instance, whatever its generation.
     *
     * @return false if it was not registered
     */
    public boolean deregister(String service, String instanceId) {
        return refreshed(service, remove(service, instanceId));
    }

    private boolean remove(String service, String id) {
        Origin origin = added.remove(service, id) ? Origin.HELD : Origin.CLIENT;
        return current.store().deregister(service, id, InstanceStore.ANY_GENERATION, origin) == UpdateResult.DONE;
    }

    /**
     * Lists instances without a lease, in place of those that were held before for this service: whoever runs the
     * registry vouches for them. An instance that has registered itself is listed instead of a held one with its id,
     * unless that has a higher generation.
     *
     * @param service the service's name
     * @param instances instances of that service; none ends it; null if they are not known yet, as clients then hear
     * @throws RefusedException if there is no room for all
     */
    public void hold(String service, @Nullable Collection<RegisteredInstance> instances) {
        current.store().hold(service, instances);
        refreshCallers(service);
    }

    /** The live instances of a service that have registered, without those that are {@linkplain #hold held}. */
    public List<LeasedInstance> leased(String service) {
        return current.store().leased(service);
    }

    /**
     * Sets the status of an instance to DRAINING, regardless of what it reports, or ends that. {@link #restart()} keeps
     * this, {@link #reset()} ends it.
     *
     * @return false if it is not registered
     */
    public boolean drain(String service, String instanceId, boolean now) {
        DrainOrders drains = current.store().drains();
        RegisteredStatus status = now ? RegisteredStatus.DRAINING : RegisteredStatus.UP;
        boolean found = added.setStatus(current.store(), service, instanceId, status)
                || (now ? drains.drain(service, instanceId) : drains.resume(service, instanceId));
        return refreshed(service, found);
    }

    /**
     * Lets the lease of an instance expire now.
     *
     * @return false if it was not registered
     */
    public boolean expire(String service, String instanceId) {
        return refreshed(service, current.store().expire(service, instanceId));
    }

    /** Injects faults, such as {@code faults().on(HEARTBEAT).respond(404).once()}. */
    public Faults faults() {
        return faults;
    }

    /**
     * The recorded requests of the contract, the oldest first, with or without a response.
     * {@link MockRegistryBuilder#journalSize} limits their number.
     */
    public List<RecordedRequest> requests() {
        return journal.requests();
    }

    /** The recorded requests that match {@code pattern}. */
    public List<RecordedRequest> requests(RequestPattern pattern) {
        return requests().stream()
                .filter(recorded -> pattern.test(recorded.request()))
                .toList();
    }

    /**
     * Instances of a service that are registered and serve HTTP, such as
     * {@code upstream("users").instances(3).start()}. They end with {@link #reset()} and {@link #close()} at the
     * latest.
     */
    public UpstreamBuilder upstream(String service) {
        return new UpstreamBuilder(this, service);
    }

    synchronized Upstream start(UpstreamBuilder from) {
        Upstream started = RunningUpstream.start(from, config.leases().heartbeat());
        upstreams.add(started);
        refreshCallers(from.service);
        return started;
    }

    private void closeUpstreams() {
        upstreams.forEach(Upstream::close);
        upstreams.clear();
    }

    /**
     * The registry's clock. {@code clock().advance(Duration.ofSeconds(31))} immediately expires leases without a
     * heartbeat for 31 s.
     */
    public RegistryClock clock() {
        return config.clock;
    }

    /**
     * Resets the registry for the next test: it runs, without faults, upstreams, instances and recorded requests. Event
     * streams stay open, and are notified of the removed instances. Callers in this JVM also discard what they have
     * learned: ejections, slow start, retry budgets and circuit breakers.
     */
    public void reset() {
        reset(instance -> false);
    }

    /**
     * Like {@link #reset()}, but keeps the instances for which {@code kept} returns true, such as the instances of an
     * application that several tests share.
     */
    public synchronized void reset(Predicate<RegisteredInstance> kept) {
        faults.clear();
        closeUpstreams();
        if (!running) {
            restart();
        }
        instances().stream().filter(kept.negate()).forEach(this::remove);
        retained.instances().stream().filter(kept.negate()).forEach(lost -> {
            renew(RegistrationRequest.again(lost));
            remove(lost);
        });
        retained = RegistryData.of(List.of());
        current.store().drains().clear();
        services().forEach(service -> added.reset(current.store(), service.name()));
        current.registerStatic();
        current.refreshCallers(service -> true, true);
        journal.clear();
    }

    private void remove(RegisteredInstance instance) {
        remove(instance.serviceName(), instance.id());
    }

    /** Whether the registry is running: true from the start until {@link #stop()} or {@link #close()}. */
    public synchronized boolean running() {
        return running;
    }

    /**
     * Responds to pending requests and ends the event streams (see {@link MockRegistryBuilder#stopTimeout}), then
     * closes every connection and ends every thread. The instances can still be read. The registry keeps its port until
     * {@link #close()}: connections are refused, and no other server gets the port.
     */
    public synchronized void stop() {
        if (!running) {
            return;
        }
        running = false;
        retained = current.registrations();
        boolean interrupted = Thread.interrupted(); // Each wait has a limit, so that none of them is skipped.
        try {
            current.stop();
            save();
            keepPort();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Stops if necessary and starts again on the same port with its instances, each with a new lease.
     *
     * @throws PortUnavailableException if another process has taken the port since
     */
    public synchronized void restart() {
        stop();
        List<RegisteredInstance> stubs = added.in(current.store());
        startAgain(retained);
        stubs.forEach(stub -> added.add(current.store(), RegistrationRequest.again(stub)));
        retained = RegistryData.of(List.of());
    }

    /**
     * Stops if necessary and starts again on the same port without any instance.
     *
     * @throws PortUnavailableException if another process has taken the port since
     */
    public synchronized void restartEmpty() {
        stop();
        startAgain(RegistryData.of(List.of()));
    }

    /** Stops for good and gives its port back; calling it again does nothing. */
    @Override
    public synchronized void close() {
        closeUpstreams();
        stop();
        saver.close();
        closeDirectory();
        releasePort();
    }

    private void startAgain(RegistryData data) {
        releasePort();
        current = Incarnation.start(config, port(), data, faults, journal);
        running = true;
    }

    private void keepPort() {
        try {
            port = HeldPort.at(address);
        } catch (IOException portIsTaken) {
            // Another process was faster. A restart reports it.
            port = null;
        }
    }

    private void releasePort() {
        try (HeldPort kept = port) {
            port = null;
        } catch (IOException e) {
            throw new UncheckedIOException("port: " + port() + " cannot be released", e);
        }
    }
}
