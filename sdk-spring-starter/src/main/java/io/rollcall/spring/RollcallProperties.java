package io.rollcall.spring;

import io.rollcall.call.Deadline;
import io.rollcall.http.PortInUrl;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code rollcall.*} as they were at startup, as a bean. Absent properties have the defaults of
 * {@link io.rollcall.RollcallBuilder}.
 *
 * @param enabled Whether to set up Rollcall.
 * @param registry URLs of the endpoints of one registry; required, unless there is a registry for development.
 * @param alsoRegisterIn URLs of the endpoints of another registry in which this application registers as well, while a
 *     fleet moves to it. Default: none.
 * @param alsoDiscoverFrom URLs of the endpoints of another registry in which services are discovered as well. Default:
 *     none.
 * @param fallback URLs, such as gossip://10.0.0.1, by which applications find each other while the registry is out of
 *     reach. Default: none.
 * @param migration Settings of the Eureka, Consul or Nacos client that this application used before.
 * @param devRegistry Registry for development, in this process.
 * @param heartbeat Interval between heartbeats. Default: the registry's interval.
 * @param drainDelay How long this application is DRAINING before it is removed from the registry. Must be less than
 *     spring.lifecycle.timeout-per-shutdown-phase. Default: 1s.
 * @param outgoingCallsTimeout How long the shutdown waits for calls to other services, after deregistering. Default:
 *     10s.
 * @param failFast Whether the start fails if the first registration fails. Default: false.
 * @param requestTimeout How long the registry may be silent during a request. Default: 2s.
 * @param preferredNetworks Networks in CIDR form for this application's address, in order of preference. Default: none.
 * @param allowedNetworks Networks in CIDR form; only instances in these networks are called. Default: all but
 *     link-local ones.
 * @param networkInterface Network interface, such as eth1, for this application's address, if no preferred network has
 *     one. Default: none.
 * @param token Bearer token for the registry; read for each request. Default: none.
 * @param tokenFile File with the bearer token; read again when it changes. Default: none.
 * @param username User for the registry; read for each request. Default: none.
 * @param password Password of the user for the registry; read for each request. Default: none.
 * @param tls TLS of connections to the registry.
 * @param http Connections of balanced calls.
 * @param circuitBreaker Circuit breaker of each called instance, by resilience4j, in addition to outlier detection.
 * @param resilience4j Use of the application's resilience4j configuration and registries.
 * @param propagation Headers that balanced calls copy from the request being served.
 * @param lanes Preview environments that share the fleet.
 * @param probes Probes of an orchestrator, for applications without a web server.
 * @param reportLoad Whether responses report to callers how busy this application is.
 * @param server How this application serves requests.
 * @param discovery Discovery of other services.
 * @param loadbalancer Calls of Spring's clients that Rollcall balances.
 * @param metrics Rollcall's meters.
 * @param registration Registration of this application.
 * @param healthChecks Health checks of the registration.
 * @param instance The registered instance.
 * @param defaults Default policy of calls to services.
 * @param services Policies of calls to services, by service name; they change the defaults. Default: none.
 * @param rules Rule document, such as file:rules.yaml or classpath:rules.yaml, which changes the policies in the
 *     properties. A file is read again when it changes.
 * @since 0.1
 */
@ConfigurationProperties("rollcall")
public record RollcallProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable List<String> registry,
        @Nullable List<String> alsoRegisterIn,
        @Nullable List<String> alsoDiscoverFrom,
        @Nullable List<String> fallback,
        @DefaultValue Migration migration,
        @DefaultValue DevRegistry devRegistry,
        @Nullable Duration heartbeat,
        @Nullable Duration drainDelay,
        @Nullable Duration outgoingCallsTimeout,
        @Nullable Boolean failFast,
        @Nullable Duration requestTimeout,
        @Nullable List<String> preferredNetworks,
        @Nullable List<String> allowedNetworks,
        @Nullable String networkInterface,
        @Nullable String token,
        @Nullable Path tokenFile,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue Tls tls,
        @DefaultValue Http http,
        @Nullable CircuitBreaker circuitBreaker,
        @DefaultValue Resilience4j resilience4j,
        @DefaultValue Propagation propagation,
        @DefaultValue Lanes lanes,
        @DefaultValue Probes probes,
        boolean reportLoad,
        @DefaultValue Server server,
        @DefaultValue Discovery discovery,
        @DefaultValue LoadBalancer loadbalancer,
        @DefaultValue Metrics metrics,
        @DefaultValue Registration registration,
        @DefaultValue HealthChecks healthChecks,
        @DefaultValue Instance instance,
        @NestedConfigurationProperty @Nullable ServiceProperties defaults,
        @DefaultValue Map<String, ServiceProperties> services,
        @Nullable String rules) {

    /** Returns no values, because the credentials and the URLs of registries can contain secrets. */
    @Override
    public String toString() {
        return "RollcallProperties";
    }

    /**
     * Settings of the Eureka, Consul or Nacos client that this application used before.
     *
     * @param ignore Unsupported keys of the old client that do not stop startup. They have no effect. Default: none.
     */
    public record Migration(@DefaultValue List<String> ignore) {}

    /**
     * Registry for development, in this process: rollcall-mock-registry.
     *
     * @param enabled Whether to start a registry for development in this process; true also replaces a configured
     *     registry. Default: true if rollcall-mock-registry is on the class path and no registry is configured.
     * @param port Port of this registry; 0 for any free port.
     */
    public record DevRegistry(@Nullable Boolean enabled, int port) {}

    /**
     * How this application serves requests.
     *
     * @param shedLoad Whether requests are refused that this application cannot serve while it is overloaded.
     * @param maxLimit Number of requests at once above which it refuses others even if it is not overloaded.
     * @param neverRefused Paths, each with all below it, whose requests are never refused, such as probes; those of
     *     Actuator are always among them.
     * @param deadlines Whether balanced calls end when the caller of the request being served stops waiting, and
     *     requests whose caller has left are refused.
     * @param deadlineHeader Request header with the milliseconds that the caller still waits.
     */
    public record Server(
            boolean shedLoad,
            @DefaultValue("1000000") int maxLimit,

            @DefaultValue({"/livez", "/readyz", "/healthz", "/health"})
            List<String> neverRefused,

            @DefaultValue("true") boolean deadlines,
            @DefaultValue(Deadline.HEADER) String deadlineHeader) {}

    /**
     * Discovery of other services.
     *
     * @param enabled Whether Spring Cloud's DiscoveryClient finds services in the registry.
     * @param order Order of Rollcall's DiscoveryClient among several; lower values come first.
     * @param catalogInterval Time between two requests for the list of services, whose changes are published as Spring
     *     Cloud's HeartbeatEvent; 0 for none.
     * @param ttl Time after which a service is fetched again if nothing was pushed. Default: 1m.
     * @param lookupTimeout How long the first look-up of a service may block its caller. Default: 10s.
     * @param retainLostInstances How long instances are retained after a restarted registry lost them. Default: 30s.
     * @param snapshotDirectory Directory of snapshots, which allow a start without the registry. Default: none.
     * @param snapshotMaxAge Maximum age of a snapshot in that directory. Default: 24h.
     * @param prefetch Services to look up at the start. Default: none.
     * @param ownService This application's service, whose instances then share the instances of other services evenly.
     *     Default: none.
     */
    public record Discovery(
            @DefaultValue("true") boolean enabled,
            int order,
            @DefaultValue("10s") Duration catalogInterval,
            @Nullable Duration ttl,
            @Nullable Duration lookupTimeout,
            @Nullable Duration retainLostInstances,
            @Nullable Path snapshotDirectory,
            @Nullable Duration snapshotMaxAge,
            @DefaultValue List<String> prefetch,
            @Nullable String ownService) {}

    /**
     * Calls of Spring's clients that Rollcall balances. Conditions read these properties, before there are beans.
     *
     * @param enabled Whether the calls of @LoadBalanced clients, HTTP service groups, Feign and Gateway are balanced by
     *     Rollcall.
     * @param exclude Services that Spring Cloud LoadBalancer still balances, such as those of another discovery client.
     *     Default: none.
     */
    public record LoadBalancer(
            @DefaultValue("true") boolean enabled,
            @DefaultValue Set<String> exclude) {}

    /**
     * Rollcall's meters. A condition reads this property.
     *
     * @param enabled Whether Rollcall's meters are in the application's MeterRegistry.
     */
    public record Metrics(@DefaultValue("true") boolean enabled) {}

    /**
     * TLS of connections to the registry. Default: the TLS of the JVM.
     *
     * @param bundle Name of an SSL bundle, instead of the files. Default: none.
     * @param trust File of the trusted certificates, in PEM. Default: the JVM's.
     * @param certificate File of this application's certificate chain, in PEM, for registries that require one.
     *     Default: none.
     * @param privateKey File of the certificate's private key, in PEM. Default: none.
     */
    public record Tls(
            @Nullable String bundle,
            @Nullable Path trust,
            @Nullable Path certificate,
            @Nullable Path privateKey) {}

    /**
     * Connections of balanced calls.
     *
     * @param keepAlive How long an idle connection is kept. Default: 15s.
     * @param portInUrl What a port in the URL of a call means. Default: socket.
     * @param deadlineHeaders Request headers that tell an instance how many milliseconds its caller still waits.
     */
    public record Http(
            @Nullable Duration keepAlive,
            @Nullable PortInUrl portInUrl,
            @DefaultValue(Deadline.HEADER) List<String> deadlineHeaders) {}

    /**
     * Circuit breaker of each called instance, by resilience4j, in addition to outlier detection.
     *
     * @param enabled Whether each instance has a resilience4j circuit breaker, in addition to outlier detection.
     *     Default: true if another of these keys is set.
     * @param failureRateThreshold Percentage of failed calls that opens a breaker. Default: 50.
     * @param slowCallRateThreshold Percentage of slow calls that opens it. Default: 100.
     * @param slowCallDurationThreshold Duration above which a call is slow. Default: 60s.
     * @param slidingWindowSize Number of recent calls that it considers. Default: 100.
     * @param minimumNumberOfCalls Minimum number of calls before it may open. Default: 100.
     * @param waitDurationInOpenState How long it stays open before trial calls. Default: 60s.
     * @param permittedNumberOfCallsInHalfOpenState Number of trial calls after it was open. Default: 10.
     */
    public record CircuitBreaker(
            @Nullable Boolean enabled,
            @Nullable Float failureRateThreshold,
            @Nullable Float slowCallRateThreshold,
            @Nullable Duration slowCallDurationThreshold,
            @Nullable Integer slidingWindowSize,
            @Nullable Integer minimumNumberOfCalls,
            @Nullable Duration waitDurationInOpenState,
            @Nullable Integer permittedNumberOfCallsInHalfOpenState) {}

    /**
     * Use of the application's resilience4j configuration and registries.
     *
     * @param useApplicationRegistries Whether Rollcall's circuit breakers and retry are in the application's
     *     CircuitBreakerRegistry and RetryRegistry, where metrics, Actuator endpoints and health indicators see them.
     * @param circuitBreakerConfigs Names of configurations in resilience4j.circuitbreaker.configs, by service. Each
     *     instance of such a service has a circuit breaker. Default: none.
     * @param registryRetry Retries of reads from the service registry.
     */
    public record Resilience4j(
            boolean useApplicationRegistries,
            @DefaultValue Map<String, String> circuitBreakerConfigs,
            @Nullable RegistryRetry registryRetry) {}

    /**
     * Retries of reads from the service registry.
     *
     * @param maxAttempts Maximum number of attempts per read, including the first.
     * @param waitDuration Mean delay between two attempts. Each delay differs randomly by up to 66%.
     */
    public record RegistryRetry(
            @DefaultValue("2") int maxAttempts,
            @DefaultValue("150ms") Duration waitDuration) {}

    /**
     * Headers that balanced calls copy from the request being served.
     *
     * @param headers Names of headers, such as x-canary, that balanced calls copy from the request being served; routes
     *     can match them. Default: none.
     */
    public record Propagation(@DefaultValue List<String> headers) {}

    /**
     * Preview environments that share the fleet: instances with the metadata entry lane.
     *
     * @param header Name of the header that names a request's lane, such as x-lane; balanced calls copy it from the
     *     request being served. Default: none, which turns lanes off.
     */
    public record Lanes(@Nullable String header) {}

    /**
     * Probes of an orchestrator, for applications without a web server.
     *
     * @param port Port of the probes; 0 for any free port. Default: no probes.
     * @param address Address of the probes. Default: the loopback address.
     */
    public record Probes(@Nullable Integer port, @Nullable InetAddress address) {}

    /**
     * Registration of this application.
     *
     * @param enabled Whether to register this application.
     * @param followReadiness Whether the registered status follows the application's readiness: STARTING until it first
     *     accepts traffic, DRAINING while it refuses traffic. Otherwise it is UP at once.
     * @param healthIndicators Names of health indicators, such as db, that must be up for this application to be UP.
     */
    public record Registration(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("true") boolean followReadiness,
            @DefaultValue List<String> healthIndicators) {}

    /**
     * Health checks of the registration: health indicators, and checks that beans add.
     *
     * @param interval Time between two runs of a check. Default: 5s.
     * @param timeout How long one run may take. Default: 1s.
     * @param rise Consecutive successes after which a check is up. Default: 2.
     * @param fall Consecutive failures after which a check is down. Default: 3.
     */
    public record HealthChecks(
            @Nullable Duration interval,
            @Nullable Duration timeout,
            @DefaultValue("2") int rise,
            @DefaultValue("3") int fall) {}

    /**
     * The registered instance.
     *
     * @param service Name of the service. Default: spring.application.name.
     * @param id Identity within the service. Default: derived from service, host and port.
     * @param host Host name or IP address for callers. Default: {@code server.address}, or else detected.
     * @param port Port for callers. Default: the web server's; required without a web server.
     * @param secure Whether the port uses TLS. Default: whether the web server does.
     * @param version Version, preferably SemVer. Default: from build-info.properties.
     * @param env Environment, such as prod. Default: none.
     * @param zone Zone or data centre. Default: none.
     * @param weight Share of traffic relative to other instances, 0 to 10000; 0 for none. Default: 100.
     * @param metadata Further metadata; an empty {@code lane} is none. Default: none.
     */
    public record Instance(
            @Nullable String service,
            @Nullable String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable Boolean secure,
            @Nullable String version,
            @Nullable String env,
            @Nullable String zone,
            @Nullable Integer weight,
            @DefaultValue Map<String, String> metadata) {

        /** An empty zone is none: an older Kubernetes passes that for a label that pods do not have. */
        public Instance {
            zone = zone == null || zone.isBlank() ? null : zone;
        }
    }
}
