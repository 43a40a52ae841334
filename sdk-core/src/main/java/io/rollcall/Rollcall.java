package io.rollcall;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.RegistryReadEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceForgottenEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.Bulkheads;
import io.rollcall.internal.call.CallDrain;
import io.rollcall.internal.call.CallObservers;
import io.rollcall.internal.call.CircuitBreakers;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.internal.discovery.DiscoveryConfig;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.http.BalancedClients;
import io.rollcall.internal.http.BalancerLookup;
import io.rollcall.internal.http.ServiceNames;
import io.rollcall.internal.http.jdk.BalancedHttpClient;
import io.rollcall.internal.lease.ProcessRegistrations;
import io.rollcall.internal.library.Library;
import io.rollcall.internal.probe.ProbeServer;
import io.rollcall.internal.refresh.LocalCaller;
import io.rollcall.internal.runtime.Closing;
import io.rollcall.internal.runtime.SdkThreads;
import io.rollcall.internal.runtime.ShutdownHook;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the SDK: registers instances of this process, discovers those of others, and balances calls to
 * them. Create one for each registry and process, and close it when the process ends.
 *
 * <pre>{@code
 * try (Rollcall rollcall = Rollcall.connect("http://localhost:8848")) {
 *     rollcall.register(ServiceInstance.named("order-service").port(8080).build());
 *     ServiceInstance instance = rollcall.service("user-service").choose();
 * }
 * }</pre>
 *
 * <p>A registry that is down is not an error: registrations and look-ups are retried until it is back, unless
 * {@link RollcallBuilder#failFast} is set.
 *
 * <p>Threadsafe.
 *
 * @see RollcallBuilder all options
 * @see DiscoveredService
 * @see Registration
 * @since 0.1
 */
public final class Rollcall implements AutoCloseable {
    /** Without the drain delay and the wait for outgoing calls. */
    private static final Duration LONGEST_CLOSE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Rollcall.class);

    private final SdkThreads threads;
    private final Listeners listeners;
    private final Registries registries;
    private final ProcessRegistrations registrations;
    private final ServiceBalancers balancers;
    private final Discovery discovery;
    private final Map<String, DiscoveredService> services = new ConcurrentHashMap<>();
    private final CircuitBreakers breakers;
    private final Collection<String> declared;
    private final BalancedClients clients;
    private final LocalCaller localCaller;
    private final Duration outgoingCallsTimeout;
    private final Duration closeBound;
    private final Closing closing = new Closing();
    private volatile @Nullable ProbeServer probes;
    private volatile @Nullable ShutdownHook hook;

    Rollcall(RollcallBuilder from) {
        IncompatibleLibraryException.check(Library.toStart());
        this.threads = new SdkThreads();
        this.outgoingCallsTimeout = from.outgoingCallsTimeout;
        this.closeBound = from.drainDelay.plus(outgoingCallsTimeout).plus(LONGEST_CLOSE);
        this.listeners = new Listeners(from.listeners);
        this.registries = new Registries(from, threads, listeners);
        SdkRuntime runtime =
                new SdkRuntime(from.time, from.randomness, threads.scheduler(), threads.io(), threads.callbacks());
        this.registrations = new ProcessRegistrations(
                registries.registrars(from, runtime, listeners),
                from.calls.networks(),
                from.registrationOptions.build(),
                from.healthConfig,
                threads.scheduler(),
                threads.health(),
                listeners);
        this.balancers = new ServiceBalancers(
                balancerFactory(from), from.policies, from.ownService, registries.anyIgnoresCase(), listeners);
        Map<String, CircuitBreakerConfig> breakerConfigs =
                new TreeMap<>(registries.anyIgnoresCase() ? String.CASE_INSENSITIVE_ORDER : Comparator.naturalOrder());
        breakerConfigs.putAll(from.circuitBreakers);
        this.breakers = new CircuitBreakers(from.circuitBreaker, breakerConfigs, from.circuitBreakerRegistry);
        this.discovery = new Discovery(
                registries.sources(),
                runtime,
                DiscoveryConfig.of(from.discoveryTtl, from.lookupTimeout, from.retainLostInstances),
                this::newBalancer,
                listeners.after(new ForgottenServices(), balancers, breakers));
        this.declared = from.declaredServices();
        this.clients = new BalancedClients(
                new FollowedBalancers(),
                new ServiceNames(declared, services::keySet, registries::services),
                runtime,
                from.calls
                        .withCircuitBreaker(breakers.isEnabled() ? breakers : null)
                        .withAttempts(
                                from.listeners.isEmpty()
                                        ? null
                                        : attempt -> listeners.notify(RollcallListener::onCallAttempt, attempt))
                        .withObserver(CallObservers.of(from.observers)));
        this.localCaller = new LocalCaller(registries.read(), registries.sources(), discovery, balancers::fresh);
        from.prefetched.forEach(service -> discovery.follow(service).pin());
    }

    private BiFunction<String, ServicePolicy, LoadBalancer> balancerFactory(RollcallBuilder from) {
        LoadBalancerListener balancing = from.listeners.isEmpty() ? LoadBalancerListener.NONE : listeners;
        return (service, policy) -> LoadBalancer.builder(service)
                .policy(policy)
                .clock(from.time)
                .randomness(from.randomness)
                .listener(balancing)
                .executor(threads::compile)
                .refusals(instance -> discovery.refused(instance))
                .probe(instance -> threads.probe(clients.calls().probes().of(instance)))
                .build();
    }

    /** Starts what must not run before the constructor has finished. */
    void open(RollcallBuilder from) {
        discoversFrom().forEach(url -> listeners.notify(RollcallListener::onRegistryRead, new RegistryReadEvent(url)));
        localCaller.open();
        registrations.start();
        if (from.probes != null) {
            probes = new ProbeServer(
                    from.probes, registrations, threads.scheduler(), from.time, SdkThreads.named("rollcall-probe"));
        }
        if (from.closeOnShutdown) {
            hook = ShutdownHook.add(this::close);
        }
    }

    /**
     * Connects to the registry at {@code url}, or at several of its endpoints separated by commas, with the defaults of
     * {@link #builder()}.
     *
     * @throws IllegalArgumentException if there is no backend for the URL's scheme; the message lists the known schemes
     */
    public static Rollcall connect(String url) {
        return builder().registry(url).build();
    }

    /** Connects as {@link #connect(String)} does. */
    public static Rollcall connect(URI url) {
        return connect(url.toString());
    }

    /** A builder, to change the defaults. */
    public static RollcallBuilder builder() {
        return new RollcallBuilder();
    }

    /**
     * Registers {@code instance} and keeps it registered until the registration or this object is closed. Returns at
     * once; registering is retried in the background until it succeeds. Host, id and generation are filled in if the
     * instance does not set them.
     *
     * @throws RegistryException if the registry takes no registrations, see {@link #capabilities()}, or if
     *     {@link RollcallBuilder#failFast} is set and the first attempt fails
     * @throws IllegalStateException if this is closed, or the same instance is registered already
     */
    public Registration register(ServiceInstance instance) {
        return register(instance, RegistrationOptions.defaults());
    }

    /**
     * Registers {@code instance} with options of its own: where a process registers several services, a health check
     * can belong to one of them.
     *
     * <pre>{@code
     * rollcall.register(orders, own -> own.healthCheck("db", ordersDb::ping));
     * rollcall.register(users, own -> own.healthCheck("ldap", ldap::ping));
     * }</pre>
     *
     * @throws RegistryException if {@link RollcallBuilder#failFast} is set and the first attempt fails
     * @throws IllegalStateException if this is closed, or the same instance is registered already
     * @throws IllegalArgumentException if a check has the name of a check of the process
     */
    public Registration register(ServiceInstance instance, Consumer<RegistrationOptions.Builder> options) {
        RegistrationOptions.Builder builder = RegistrationOptions.builder();
        options.accept(builder);
        return register(instance, builder.build());
    }

    /**
     * Registers {@code instance} as {@link #register(ServiceInstance, Consumer)} does.
     *
     * @throws RegistryException if {@link RollcallBuilder#failFast} is set and the first attempt fails
     * @throws IllegalStateException if this is closed, or the same instance is registered already
     * @throws IllegalArgumentException if a check has the name of a check of the process
     */
    public Registration register(ServiceInstance instance, RegistrationOptions options) {
        return registrations.register(instance, options);
    }

    /**
     * What the registry can do. If it does not accept registrations, {@link #register(ServiceInstance)} fails. For
     * other missing capabilities there are substitutes, which {@link Capability} describes.
     */
    public Set<Capability> capabilities() {
        return registries.capabilities();
    }

    /**
     * The registries in which services are discovered: {@link RollcallBuilder#registry} first. Each is a text with its
     * endpoints, separated by commas and without credentials.
     */
    public List<String> discoversFrom() {
        return registries.read();
    }

    /** All registrations of this process that have not ended. */
    public List<Registration> registrations() {
        return registrations.registrations();
    }

    /**
     * The address of the probe endpoint, see {@link RollcallBuilder#probes(InetSocketAddress)}, or null without one.
     */
    public @Nullable InetSocketAddress probeAddress() {
        ProbeServer server = probes;
        return server == null ? null : server.address();
    }

    /**
     * The service {@code name}. Never blocks: the first call starts to look it up and follows it from then on. If the
     * registry ignores case, as Eureka, Consul and DNS do, all spellings of a name return the same service.
     *
     * @throws IllegalArgumentException if the name is not 1 to 128 characters of {@code A-Za-z0-9._:@-}
     * @throws IllegalStateException if this is closed
     */
    public DiscoveredService service(String name) {
        DiscoveredService known = services.get(name);
        if (known != null) {
            return known;
        }
        String valid = usualSpelling(ServiceInstance.named(name).port(1).build().service());
        known = services.get(valid);
        if (known != null) {
            return known;
        }
        DiscoveredService created = new DiscoveredService(valid, discovery, clients.calls());
        DiscoveredService other = services.putIfAbsent(valid, created);
        return other == null ? created : other;
    }

    /** Returns the spelling that the application declared, or else the one that it used first. */
    private String usualSpelling(String name) {
        if (!registries.allIgnoreCase()) {
            return name;
        }
        return ServiceBalancers.spelling(name, declared)
                .or(() -> ServiceBalancers.spelling(name, services.keySet()))
                .orElse(name);
    }

    /**
     * The names of the followed services, sorted. Services are followed once they were called, looked up or prefetched.
     */
    public List<String> followed() {
        return discovery.services().stream().sorted().toList();
    }

    /**
     * The service that {@code url} names, by the same rules as for {@link #httpClient()}, except that names with a dot
     * are not looked up in the registry. Never blocks. For adapters that {@linkplain DiscoveredService#call make calls}
     * by another HTTP client.
     *
     * @param url absolute; other schemes than http and https name no service
     */
    public Optional<DiscoveredService> serviceOf(URI url) {
        return Optional.ofNullable(clients.serviceOf(url)).map(this::service);
    }

    /**
     * Replaces the policies of all services for new calls; calls in flight keep theirs. If a service's policy is the
     * same as in the previous policies, nothing changes for this service: a policy set with
     * {@link DiscoveredService#setPolicy} stays in force.
     */
    public void setPolicies(ServicePolicies policies) {
        balancers.setPolicies(policies);
    }

    /**
     * The names of all services in the registry, sorted. Requests them each time, and blocks.
     *
     * @throws RegistryException if the request fails, or the thread is interrupted
     */
    public List<String> services() {
        try {
            // A blocked request does not notice an interrupt, but its caller does.
            return CompletableFuture.supplyAsync(registries::services, SdkThreads.newThreads("rollcall-services"))
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(RegistryException.Kind.TIMEOUT, "Interrupted while services were listed.", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RegistryException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    /**
     * An HTTP client whose calls to {@code http://user-service/…} are balanced over the instances of that service, and
     * retried on another instance if that is safe. Always the same client; it is closed with this object.
     *
     * <p>A host is treated as a service name if it has no dot and is neither {@code localhost} nor an IP address, or if
     * a service of that name was declared with {@link RollcallBuilder#service} or {@link RollcallBuilder#prefetch}, is
     * followed, or is in the registry and the host not in DNS. Names are compared without case. Other hosts are called
     * directly, and so are URLs with a port, unless {@link RollcallBuilder#portInUrl} ignores ports. Request headers,
     * method, path and query are attributes for routes; a request's tag of type
     * {@link io.rollcall.model.RequestContext} takes precedence.
     *
     * <p>The URL keeps the service's name, and so do the Host header, cookies, and the name expected in the certificate
     * of a {@linkplain ServiceInstance#secure() secure} instance, unless its metadata {@code tls.name} names another.
     * No proxy is used. The response's request has the instance as its tag of type {@link ServiceInstance}. A request
     * with such a tag goes to that instance first, as long as the registry knows it.
     *
     * <p>The service's {@link ServicePolicy} sets the timeouts, retries and hedging. A request is retried only if that
     * is safe. If responses caused the retries, the last response is returned. A call without a response fails with a
     * {@link io.rollcall.http.ServiceCallException}, or after a timeout with a {@link java.net.SocketTimeoutException}
     * that is caused by one. The connect timeout is 2 s. The read and write timeouts are 10 s, unless the policy has a
     * longer timeout. A call is in flight until its response's body is closed.
     *
     * @throws IllegalStateException if this is closed
     * @throws IncompatibleLibraryException if the application has an older OkHttp than 5.4
     */
    public OkHttpClient httpClient() {
        return okHttpClients().own();
    }

    /**
     * A client that balances as {@link #httpClient()} does and otherwise equals {@code base}: it shares its threads,
     * interceptors and TLS. Interceptors of {@code base} run once for each call; those added to the returned client run
     * once for each attempt. The caller remains responsible for closing {@code base}. OkHttp's limits are for single
     * hosts, so the returned client has Rollcall's connection pool, and each service's
     * {@link io.rollcall.loadbalancer.policy.Bulkhead} limits its asynchronous calls.
     *
     * @throws IllegalArgumentException if {@code base} has a socket factory of its own
     * @throws IncompatibleLibraryException if the application has an older OkHttp than 5.4
     */
    public OkHttpClient httpClient(OkHttpClient base) {
        return okHttpClients().like(base);
    }

    private BalancedClients okHttpClients() {
        if (Library.OKHTTP.incompatibility().isPresent()) { // Some ask for the client with each call.
            IncompatibleLibraryException.check(EnumSet.of(Library.OKIO, Library.OKHTTP));
        }
        return clients;
    }

    /**
     * The balanced client as the JDK's {@link HttpClient}, for code written against that: calls go through
     * {@link #httpClient()}. There is no read timeout, as in the JDK. docs/guides/calls.md lists which settings of the JDK's
     * API have no effect, because the OkHttp client decides them.
     *
     * @throws IllegalStateException if this is closed
     */
    public HttpClient javaHttpClient() {
        return BalancedHttpClient.over(httpClient());
    }

    /**
     * Like {@link #javaHttpClient()}, but all requests also have these attributes and this key.
     *
     * @throws IllegalStateException if this is closed
     */
    public HttpClient javaHttpClient(RequestContext context) {
        return BalancedHttpClient.over(httpClient()).with(context);
    }

    /**
     * Drains and removes all registrations, waits for outgoing calls (see
     * {@link RollcallBuilder#outgoingCallsTimeout}), then ends the watches, threads and connections of this object.
     * Blocks until that is done, for a limited time. A second call waits for the first. If the thread is interrupted,
     * this method returns at once, and closing continues in the background.
     */
    @Override
    public void close() {
        closing.once(this::closeAll, closeBound);
    }

    private void closeAll() {
        CallDrain calls = new CallDrain(clients.calls());
        registrations.close();
        if (!calls.await(outgoingCallsTimeout) && !outgoingCallsTimeout.isZero()) {
            LOG.warn(
                    "Calls to other services still run {} after this process has left the registry; they are cancelled."
                            + " Next: set time limits, close their responses, or raise outgoingCallsTimeout.",
                    outgoingCallsTimeout);
        }
        localCaller.close();
        discovery.close();
        clients.close();
        breakers.close();
        registries.close();
        ProbeServer server = probes;
        if (server != null) {
            server.close();
        }
        threads.close();
        ShutdownHook added = hook;
        if (added != null) {
            added.remove();
        }
    }

    private final class FollowedBalancers implements BalancerLookup {
        @Override
        public LoadBalancer find(String service) {
            return service(service).current().balancer();
        }

        @Override
        public ServicePolicy policy(String service) {
            return balancers.policy(service);
        }

        @Override
        public LoadBalancer await(String service, Supplier<CompletableFuture<?>> end) {
            return service(service).balancer(end);
        }
    }

    private LoadBalancer newBalancer(String service) {
        LoadBalancer balancer = balancers.of(service);
        Bulkheads bulkheads = clients.calls().bulkheads();
        listeners.notify(
                RollcallListener::onBulkheadCreated,
                new BulkheadCreatedEvent(service, () -> bulkheads.running(service), () -> bulkheads.queued(service)));
        return balancer;
    }

    /** Removes the state of forgotten services, so that the next look-up starts anew. */
    private final class ForgottenServices implements RollcallListener {
        @Override
        public void onServiceForgotten(ServiceForgottenEvent event) {
            services.remove(event.service());
            clients.forget(event.service());
        }
    }
}
