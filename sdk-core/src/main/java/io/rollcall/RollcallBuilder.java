package io.rollcall;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.rollcall.call.CallObserver;
import io.rollcall.call.Deadline;
import io.rollcall.event.RollcallListener;
import io.rollcall.health.HealthCheck;
import io.rollcall.http.PortInUrl;
import io.rollcall.internal.DurationChecks;
import io.rollcall.internal.address.OwnAddress;
import io.rollcall.internal.call.CallConfig;
import io.rollcall.internal.health.HealthConfig;
import io.rollcall.internal.lease.RegistrationConfig;
import io.rollcall.internal.runtime.SdkThreads;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registration.Registration;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import io.rollcall.time.TimeSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Rollcall}. Only {@link #registry} is required.
 *
 * <pre>{@code
 * Rollcall rollcall = Rollcall.builder()
 *         .registry("http://localhost:8848")
 *         .healthCheck("db", db::ping)
 *         .service("user-service", s -> s.prefer(zone("eu-1a")).retry(r -> r.attempts(3)))
 *         .build();
 * }</pre>
 *
 * <p>Not threadsafe.
 *
 * @since 0.1
 */
public final class RollcallBuilder {
    final RegistrySettings registry = new RegistrySettings();
    final Set<String> prefetched = new LinkedHashSet<>();
    final RegistrationOptions.Builder registrationOptions = RegistrationOptions.builder();
    final List<RollcallListener> listeners = new ArrayList<>();
    final List<CallObserver> observers = new ArrayList<>();
    ServicePolicies policies = ServicePolicies.defaults();
    HealthConfig healthConfig = HealthConfig.defaults();
    Duration discoveryTtl = Duration.ofMinutes(1);
    Duration lookupTimeout = Duration.ofSeconds(10);
    Duration retainLostInstances = Duration.ofSeconds(30);
    Duration snapshotMaxAge = Duration.ofHours(24);
    Duration drainDelay = RegistrationConfig.defaults().drainDelay();
    Duration outgoingCallsTimeout = Duration.ofSeconds(10);
    TimeSource time = TimeSource.system();
    Randomness randomness = Randomness.perThread();
    CallConfig calls = CallConfig.on(SdkThreads.named("rollcall-http"));
    boolean closeOnShutdown = true;

    @Nullable
    InetSocketAddress probes;

    @Nullable
    Path snapshotDirectory;

    @Nullable
    String ownService;

    final Map<String, CircuitBreakerConfig> circuitBreakers = new HashMap<>();

    @Nullable
    CircuitBreakerConfig circuitBreaker;

    @Nullable
    CircuitBreakerRegistry circuitBreakerRegistry;

    @Nullable
    RetryConfig registryRetry;

    @Nullable
    RetryRegistry retryRegistry;

    private final List<String> preferredNetworks = new ArrayList<>();
    private @Nullable String networkInterface;
    private @Nullable String host;
    private boolean failFast;
    private @Nullable Duration heartbeat;

    RollcallBuilder() {}

    /**
     * The URL of the registry, or the URLs of several endpoints of one registry, as arguments or in one string
     * separated by commas. Endpoints are used in random order; when one fails, the next is tried. A URL may contain
     * user and password; they are never printed.
     */
    public RollcallBuilder registry(String... urls) {
        registry.add(urls);
        return this;
    }

    /**
     * Another registry in which this process also registers, while a fleet moves from one registry to the other: its
     * URL, or the URLs of its endpoints. Each call adds a registry. The registries are independent: a registration is
     * up if it is up in any of them. Credentials are part of the URL. {@link #tls} and {@link #requestTimeout} apply to
     * all registries, {@link #failFast} only to the one set with {@link #registry}.
     */
    public RollcallBuilder alsoRegisterIn(String... urls) {
        registry.addFurther(RegistrySettings.Role.REGISTERS, urls);
        return this;
    }

    /**
     * Another registry in which services are also discovered; URLs are as for {@link #alsoRegisterIn}. The lists are
     * merged: an instance in several lists counts once, with its values in {@link #registry}, or else in the registry
     * that was added first. A registry that fails, hangs or lost its data does not affect the instances of the others.
     */
    public RollcallBuilder alsoDiscoverFrom(String... urls) {
        registry.addFurther(RegistrySettings.Role.DISCOVERS, urls);
        return this;
    }

    /**
     * How processes find each other while {@link #registry} is out of reach, such as {@code gossip://10.0.0.1} within a
     * site. URLs are as for {@link #alsoRegisterIn}. This process registers there all the time, if that is possible, so
     * that it is found at once; a registration is up if it is up in either. Instances that only the fallback knows
     * count from the time when a request to the registry fails until it has responded for a minute. Each call adds an
     * endpoint. Default: none.
     */
    public RollcallBuilder fallback(String... urls) {
        registry.addFallback(urls);
        return this;
    }

    /** Whether a registry was set, for code that sets a registry only if there is none yet. */
    public boolean hasRegistry() {
        return registry.named();
    }

    /**
     * The bearer token for the registry.
     *
     * @throws IllegalArgumentException if credentials of another kind are already set
     */
    public RollcallBuilder token(String token) {
        return token(() -> token);
    }

    /**
     * The source of the bearer token for the registry. It is called for each request, so it must be quick and
     * threadsafe.
     *
     * @throws IllegalArgumentException if credentials of another kind are already set
     */
    public RollcallBuilder token(Supplier<String> token) {
        registry.credentials("token", clock -> Credentials.token(token));
        return this;
    }

    /**
     * A file with the bearer token for the registry. It is checked for changes at most once a second, and at once when
     * the registry responds with 401: then the request is sent once more with the new token.
     *
     * @throws IllegalArgumentException if credentials of another kind are already set
     */
    public RollcallBuilder tokenFile(Path file) {
        registry.credentials("tokenFile", clock -> Credentials.tokenFile(file, clock));
        return this;
    }

    /**
     * The user and password for the registry.
     *
     * @throws IllegalArgumentException if the user contains a colon, or either a control character, or if credentials
     *     of another kind were set before
     */
    public RollcallBuilder basic(String user, String password) {
        Credentials basic = Credentials.basic(user, password);
        registry.credentials("basic", clock -> basic);
        return this;
    }

    /**
     * The sources of the user and the password for the registry. They are called for each request that needs them, so
     * they must be quick and threadsafe.
     *
     * @throws IllegalArgumentException if credentials of another kind were set before
     */
    public RollcallBuilder basic(Supplier<String> user, Supplier<String> password) {
        registry.credentials("basic", clock -> Credentials.basic(user, password));
        return this;
    }

    /** The TLS of connections to the registry; calls to instances do not use it. Default: the TLS of the JVM. */
    public RollcallBuilder tls(Tls tls) {
        registry.tls(tls);
        return this;
    }

    /**
     * The TLS of connections to the registry, as {@link #tls(Tls)}.
     *
     * @throws IllegalArgumentException if a file cannot be read or used
     */
    public RollcallBuilder tls(Consumer<Tls.Builder> tls) {
        Tls.Builder builder = Tls.builder();
        tls.accept(builder);
        return tls(builder.build());
    }

    /** The interval between heartbeats. Default: what the registry asks for in its lease. */
    public RollcallBuilder heartbeat(Duration period) {
        heartbeat = DurationChecks.positive("heartbeat", period);
        return this;
    }

    /** How long a closing registration is DRAINING before it is removed. Zero to remove it at once. Default: 1 s. */
    public RollcallBuilder drainDelay(Duration delay) {
        drainDelay = DurationChecks.notNegative("drainDelay", delay);
        return this;
    }

    /**
     * How long {@link Rollcall#close()} waits for outgoing calls to other services after this process has left the
     * registry, because requests that it still serves may need them. New calls are accepted meanwhile. The wait ends
     * when no call has run for 200 ms; without any call since closing began, there is no wait. Event streams and
     * WebSockets are not waited for. Zero to cancel all calls at once. Default: 10 s.
     */
    public RollcallBuilder outgoingCallsTimeout(Duration timeout) {
        outgoingCallsTimeout = DurationChecks.notNegative("outgoingCallsTimeout", timeout);
        return this;
    }

    /**
     * Sets the host of instances that do not set one. Default: detected, see {@link #preferredNetworks}. A detected
     * address is replaced if no network interface has had it for two renewals. A configured host never changes.
     */
    public RollcallBuilder host(String host) {
        this.host = ServiceInstance.named("host").host(host).port(1).build().host();
        return this;
    }

    /**
     * The network interface ({@code eth1}) from which this process's own address is taken if no preferred network has
     * one. Default: none.
     */
    public RollcallBuilder networkInterface(String name) {
        networkInterface = name;
        return this;
    }

    /**
     * Networks in CIDR form ({@code 10.0.0.0/8}) from which this process's own address is taken, in order of
     * preference.
     */
    public RollcallBuilder preferredNetworks(String... cidrs) {
        preferredNetworks.addAll(List.of(cidrs));
        return this;
    }

    /**
     * Networks in CIDR form ({@code 10.0.0.0/8}, {@code fd00::/8}); only instances in these networks are called. So a
     * wrong or hostile entry in the registry cannot direct calls elsewhere. Instances at other addresses are ignored.
     * Host names are resolved for each new connection of {@link Rollcall#httpClient()}, which only uses addresses
     * within the networks. Other clients resolve names themselves.
     *
     * <p>Unspecified, multicast and broadcast addresses are never called. Link-local addresses ({@code 169.254.0.0/16},
     * {@code fe80::/10}), which include the metadata services of clouds, are only called if you add a network within
     * these two ranges. Several calls add up. Default: all other networks, including loopback.
     *
     * @throws IllegalArgumentException if a network is not in CIDR form
     */
    public RollcallBuilder allowedNetworks(String... cidrs) {
        calls = calls.withNetworks(calls.networks().and(cidrs));
        return this;
    }

    /** The time after which a service is fetched again if nothing was pushed. Default: 1 min. */
    public RollcallBuilder discoveryTtl(Duration ttl) {
        discoveryTtl = DurationChecks.positive("discoveryTtl", ttl);
        return this;
    }

    /**
     * How long the first look-up of a service may block its caller. It ends earlier if the registry fails. Default: 10
     * s, since a new JVM with a fifth of a processor takes 5 s for it.
     */
    public RollcallBuilder lookupTimeout(Duration timeout) {
        lookupTimeout = DurationChecks.positive("lookupTimeout", timeout);
        return this;
    }

    /**
     * How long instances are retained after a restarted registry lost them, or after their leases expired together with
     * most others. A retained instance that refuses a connection is dropped at once. Only time in which the registry
     * responds counts: a registry that fails again removes no instance. Zero to retain no instances. Default: 30 s, the
     * usual lease.
     */
    public RollcallBuilder retainLostInstances(Duration bound) {
        retainLostInstances = DurationChecks.notNegative("retainLostInstances", bound);
        return this;
    }

    /**
     * The directory for snapshots, one file for each service, from which a process can start while the registry is
     * unreachable. Several processes may share it; it should be on a local disk and not writable by others. Default:
     * snapshots are not stored.
     */
    public RollcallBuilder snapshotDirectory(Path directory) {
        snapshotDirectory = directory;
        return this;
    }

    /** The age up to which a file in {@link #snapshotDirectory} is used. Default: 24 h. */
    public RollcallBuilder snapshotMaxAge(Duration age) {
        snapshotMaxAge = DurationChecks.positive("snapshotMaxAge", age);
        return this;
    }

    /** Services to look up at the start, in the background, and to follow from then on even without instances. */
    public RollcallBuilder prefetch(String... services) {
        for (String service : services) {
            prefetched.add(ServiceInstance.named(service).port(1).build().service());
        }
        return this;
    }

    /**
     * Declares that this process is an instance of {@code service}. Rollcall then follows this service to know the
     * other callers: {@link io.rollcall.loadbalancer.policy.InstancesPerCaller} gives every called instance equally
     * many callers, and zone-aware balancing uses the real share of callers in each zone. Default: not declared; each
     * caller decides by itself.
     */
    public RollcallBuilder ownService(String service) {
        prefetch(service);
        ownService = service;
        return this;
    }

    /**
     * How long the registry may be silent during a request. A whole request may take five times as long, since a
     * process with a small share of a processor is slow itself. Default: 2 s.
     */
    public RollcallBuilder requestTimeout(Duration timeout) {
        registry.requestTimeout = DurationChecks.positive("requestTimeout", timeout);
        return this;
    }

    /**
     * Whether {@link Rollcall#register(ServiceInstance)} throws if the first attempt fails. Default: no, registering is
     * retried until it succeeds.
     */
    public RollcallBuilder failFast(boolean failFast) {
        this.failFast = failFast;
        return this;
    }

    /**
     * Whether this is closed when the JVM ends (SIGTERM, {@code System.exit}, the last thread's end), so that instances
     * drain and are deregistered first. Set it to false if something else closes it, such as a Spring context. Default:
     * true.
     */
    public RollcallBuilder closeOnShutdown(boolean close) {
        closeOnShutdown = close;
        return this;
    }

    /**
     * Adds a health check of this process, such as {@code dataSource::getConnection}. It is up unless it throws, or
     * returns false, null or a {@linkplain HealthCheck.Result failure}. While not all checks are up, no registration is
     * reported as UP: its status is DOWN while a check is down, else STARTING until each check has a result. A status
     * other than UP that was set with {@link Registration#setStatus} is kept. A check that concerns one of several
     * registrations is better added to {@linkplain RegistrationOptions.Builder#healthCheck(String, HealthCheck) that
     * registration}.
     *
     * @param name unique among the checks
     * @throws IllegalArgumentException if the name is taken
     */
    public RollcallBuilder healthCheck(String name, HealthCheck check) {
        registrationOptions.healthCheck(name, check);
        return this;
    }

    /** How often health checks run. Default: 5 s. */
    public RollcallBuilder healthInterval(Duration interval) {
        healthConfig = healthConfig.interval(interval);
        return this;
    }

    /** How long one run of a health check may take. Default: 1 s. */
    public RollcallBuilder healthTimeout(Duration timeout) {
        healthConfig = healthConfig.timeout(timeout);
        return this;
    }

    /**
     * How many consecutive results change the status of a check: {@code rise} successes to up, {@code fall} failures to
     * down. The very first result takes effect at once. Default: 2 and 3.
     */
    public RollcallBuilder healthThresholds(int rise, int fall) {
        healthConfig = healthConfig.thresholds(rise, fall);
        return this;
    }

    /**
     * Serves an orchestrator's probes on {@code port} of the loopback address, as {@link #probes(InetSocketAddress)}
     * does.
     */
    public RollcallBuilder probes(int port) {
        return probes(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /**
     * Serves an orchestrator's probes, for processes without a web server of their own:
     *
     * <ul>
     *   <li>{@code GET /healthz/live}: 200 while this SDK's scheduler runs. Depends neither on the registry nor on
     *       health checks: 503 means that a restart helps.
     *   <li>{@code GET /healthz/ready}: 200 while there are registrations and all {@linkplain Registration#isUp() are
     *       up}, else 503 with JSON that lists which are not, and why.
     *   <li>{@code POST /drain}, from this host only: sets all registrations DRAINING, and responds with 200 when the
     *       registry has acknowledged that and the drain delay has passed. A later close does not wait again.
     * </ul>
     *
     * <p>Anyone who can connect to the address can read the first two; kubelet needs the address of the pod. Default:
     * no probes.
     *
     * @param address where to listen; port 0 for any free port, see {@link Rollcall#probeAddress}
     */
    public RollcallBuilder probes(InetSocketAddress address) {
        probes = address;
        return this;
    }

    /**
     * Changes the policy for calls to {@code service}. The change starts from the service's previous policy, or else
     * from the default policy set so far.
     */
    public RollcallBuilder service(String service, Consumer<ServicePolicy.Builder> change) {
        ServicePolicy.Builder builder = policies.of(service).toBuilder();
        change.accept(builder);
        return service(service, builder.build());
    }

    /** Replaces the policy for calls to {@code service}. */
    public RollcallBuilder service(String service, ServicePolicy policy) {
        String name = ServiceInstance.named(service).port(1).build().service();
        policies = policies.with(Map.of(name, policy));
        return this;
    }

    /** The policy for services without their own policy. Default: {@link ServicePolicy#defaults()}. */
    public RollcallBuilder defaultPolicy(ServicePolicy policy) {
        policies = new ServicePolicies(policy, policies.services());
        return this;
    }

    /** Changes the policy for services without their own policy. */
    public RollcallBuilder defaultPolicy(Consumer<ServicePolicy.Builder> change) {
        ServicePolicy.Builder builder = policies.defaultPolicy().toBuilder();
        change.accept(builder);
        return defaultPolicy(builder.build());
    }

    /** Replaces the policies of all services. */
    public RollcallBuilder policies(ServicePolicies policies) {
        this.policies = policies;
        return this;
    }

    /** The policies set so far, for {@link Rollcall#setPolicies}. */
    public ServicePolicies policies() {
        return policies;
    }

    /**
     * How long {@link Rollcall#httpClient()} keeps an idle connection. Default: 15 s, less than most servers (Tomcat 20
     * s, the JDK's server 30 s, nginx 75 s), so that the client closes first. Choose less for servers with a shorter
     * timeout (Node.js 5 s): if the server closes a connection at the moment of a request, a request that is not
     * repeatable, such as a POST, fails.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public RollcallBuilder keepAlive(Duration idle) {
        calls = calls.withKeepAlive(DurationChecks.positive("keepAlive", idle));
        return this;
    }

    /**
     * What a port in the URL of a call means, as in {@code http://user-service:8080/}. Default:
     * {@link PortInUrl#SOCKET}, the call is not balanced.
     */
    public RollcallBuilder portInUrl(PortInUrl meaning) {
        calls = calls.withPortInUrl(meaning);
        return this;
    }

    /**
     * The request headers that tell an instance how many milliseconds its caller still waits, if the call's time is
     * limited: by its policy, by the client's timeout for a call, or by {@link Deadline#current()}. A smaller value of
     * the request's own is kept. No name for no header. Default: {@value Deadline#HEADER}.
     *
     * @throws IllegalArgumentException if HTTP forbids a name
     */
    public RollcallBuilder deadlineHeaders(String... names) {
        for (String name : names) {
            if (!name.matches("[\\w!#$%&'*+.^`|~-]+")) {
                throw new IllegalArgumentException("deadlineHeaders: \"" + name
                        + "\" (expected: a header's name, such as " + Deadline.HEADER + ")");
            }
        }
        calls = calls.withDeadlineHeaders(List.of(names));
        return this;
    }

    /**
     * Puts a circuit breaker before each instance for calls of {@link Rollcall#httpClient()}: an instance whose breaker
     * is open is skipped and ejected as by outlier detection; if all are open, calls fail without being sent. Breakers
     * use {@link #clock}. Default: none, because outlier detection already ejects failing instances; a breaker adds
     * limits on slow calls, and trial calls before an instance returns. The type is resilience4j's on purpose: all its
     * options apply, and an application can use the configuration that it has.
     */
    public RollcallBuilder circuitBreaker(CircuitBreakerConfig config) {
        circuitBreaker = config;
        return this;
    }

    /**
     * Gives each instance of {@code service} a circuit breaker, as {@link #circuitBreaker(CircuitBreakerConfig)} does
     * for all services. This configuration takes precedence.
     *
     * @throws IllegalArgumentException if the name of the service is invalid
     */
    public RollcallBuilder circuitBreaker(String service, CircuitBreakerConfig config) {
        circuitBreakers.put(ServiceInstance.named(service).port(1).build().service(), config);
        return this;
    }

    /**
     * Sets the resilience4j registry in which circuit breakers are created, so that its metrics and event consumers see
     * them. A breaker is named {@code service:id}. It is added with the first call to its instance, and removed with
     * the instance. This method enables no breakers, and the registry's default configuration does not apply. Default:
     * none.
     */
    public RollcallBuilder circuitBreakerRegistry(CircuitBreakerRegistry registry) {
        circuitBreakerRegistry = registry;
        return this;
    }

    /**
     * Sets how reads from the service registry are retried after all of its endpoints failed. The number of attempts,
     * the delays and the exception predicate apply. Permanent failures, such as wrong credentials, are never retried.
     * Default: one retry after 50 to 250 ms.
     */
    public RollcallBuilder registryRetry(RetryConfig config) {
        registryRetry = config;
        return this;
    }

    /**
     * Sets the resilience4j registry that contains the retry for reads from the service registry, so that its metrics
     * and event consumers see it. The retry is named {@code rollcall-registry}, and replaces one of that name. Only
     * {@link #registryRetry} configures it, never the registry's default configuration. Default: none.
     */
    public RollcallBuilder retryRegistry(RetryRegistry registry) {
        retryRegistry = registry;
        return this;
    }

    /** Adds a listener for the events of this SDK. Listeners are notified in the order in which they were added. */
    public RollcallBuilder listener(RollcallListener listener) {
        listeners.add(listener);
        return this;
    }

    /**
     * Adds an observer of balanced calls, such as {@link io.rollcall.metrics.RollcallObservations} for traces. Default:
     * none.
     */
    public RollcallBuilder callObserver(CallObserver observer) {
        observers.add(observer);
        return this;
    }

    /** The clock. Default: the system's. */
    public RollcallBuilder clock(TimeSource time) {
        this.time = time;
        return this;
    }

    /** The source of randomness. Default: a generator for each thread. */
    public RollcallBuilder randomness(Randomness randomness) {
        this.randomness = randomness;
        return this;
    }

    /**
     * Builds and starts a {@link Rollcall}. Does not wait for the registry.
     *
     * @throws IllegalArgumentException if there is no registry URL, or no backend for its scheme
     * @throws IncompatibleLibraryException if a library on the class path is not the one that the SDK needs
     */
    public Rollcall build() {
        Rollcall rollcall = new Rollcall(this);
        try {
            rollcall.open(this);
        } catch (RuntimeException e) {
            rollcall.close();
            throw e;
        }
        return rollcall;
    }

    Collection<String> declaredServices() {
        Set<String> declared = new LinkedHashSet<>(policies.services().keySet());
        declared.addAll(prefetched);
        return declared;
    }

    /**
     * The address of this process as seen by the registry.
     *
     * @param blocking runs look-ups, which may block
     */
    OwnAddress ownAddress(Executor blocking) {
        return OwnAddress.of(host, preferredNetworks, networkInterface, registry.firstEndpoint(), blocking)
                .loopbackLast(registry.isAgent());
    }

    RegistrationConfig registration() {
        Duration closeTimeout = RegistrationConfig.defaults().closeTimeout();
        return new RegistrationConfig(heartbeat, drainDelay, closeTimeout, failFast);
    }
}
