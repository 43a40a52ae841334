package io.rollcall.internal.http;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.CallConfig;
import io.rollcall.internal.call.CallEnvironment;
import io.rollcall.internal.http.DispatcherExecutor.Target;
import io.rollcall.internal.runtime.SdkThreads;
import io.rollcall.internal.runtime.VirtualThreads;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import okhttp3.Dispatcher;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Creates balancing OkHttp clients.
 *
 * <p><em>Concurrency:</em> threadsafe. The own client is made once, under this object's monitor.
 */
public final class BalancedClients implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** A dispatcher with at least these limits was configured on purpose, and is kept. */
    private static final int LARGE_DISPATCHER = 1_024;

    private static final int FAILURE_THREADS = 8;
    private static final Duration IDLE_THREAD = Duration.ofSeconds(10);

    private final ServiceHosts hosts;
    private final BalancingInterceptor interceptor;
    private final CallEnvironment calls;
    private final BalancerLookup balancers;
    private final ExecutorService threads;
    private final ExecutorService callThreads;
    private final ThreadPoolExecutor failures;
    private final EarlyConnections early;
    private final ServicePools pools;
    private @Nullable OkHttpClient own;
    private boolean closed;

    /** Clients whose calls to a service use its balancer. */
    public BalancedClients(BalancerLookup balancers, ServiceNames names, SdkRuntime runtime, CallConfig config) {
        this.early = new EarlyConnections(runtime);
        this.balancers = balancers;
        this.threads = pool(config.threads(), IDLE_THREAD);
        this.callThreads =
                VirtualThreads.ARE_USED ? pool(VirtualThreads.named("rollcall-http"), Duration.ZERO) : threads;
        // Never shut down, so that calls still fail after close(). Its threads exit when they are idle.
        this.failures = new ThreadPoolExecutor(
                FAILURE_THREADS,
                FAILURE_THREADS,
                100,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                config.threads());
        failures.allowCoreThreadTimeOut(true);
        this.hosts = new ServiceHosts(names, config.portInUrl(), runtime.time(), threads);
        this.calls = CallEnvironment.of(runtime, threads, config);
        this.pools = new ServicePools(config.keepAlive(), ServicePools.MAX_IDLE, this::inBackground);
        this.interceptor = new BalancingInterceptor(hosts, balancers, calls, early, pools);
    }

    private static ExecutorService pool(ThreadFactory threads, Duration idle) {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                idle.toNanos(),
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                threads,
                SdkThreads::afterTheEnd);
    }

    /** The state that the calls of these clients share with the calls of other clients. */
    public CallEnvironment calls() {
        return calls;
    }

    /**
     * The client that ends with this object.
     *
     * @throws IllegalStateException if this is closed
     */
    public OkHttpClient own() {
        return own(OkHttpClient::new);
    }

    /** @param usual builds a client with the TLS that the own one is to have */
    synchronized OkHttpClient own(Supplier<OkHttpClient> usual) {
        if (closed) {
            throw new IllegalStateException("The client is closed.");
        }
        if (own == null) {
            LateTls tls = new LateTls(usual);
            own = tls.client(balancing(tls.addTo(new OkHttpClient.Builder())
                    .dispatcher(dispatcher(callThreads, VirtualThreads.ARE_USED))
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build()));
        }
        return own;
    }

    /**
     * A client like {@code base} that balances, and whose limits fit a fleet. All share their connection pools.
     *
     * @throws IllegalArgumentException if {@code base} has a socket factory of its own
     */
    public OkHttpClient like(OkHttpClient base) {
        return balancing(base).build();
    }

    private OkHttpClient.Builder balancing(OkHttpClient base) {
        if (base.socketFactory() != SocketFactory.getDefault() && !(base.socketFactory() instanceof InstanceSockets)) {
            throw new IllegalArgumentException("base.socketFactory: " + base.socketFactory()
                    + " (expected: the default one, because Rollcall creates the sockets)");
        }
        OkHttpClient.Builder builder = base.newBuilder();
        if (!builder.interceptors().removeIf(BalancingInterceptor.class::isInstance)) {
            SocketTimeouts.markDefaults(base, builder);
        }
        builder.interceptors().replaceAll(AttemptTarget::oncePerCall);
        builder.networkInterceptors().removeIf(InstanceExchange.class::isInstance);
        builder.networkInterceptors().add(0, new InstanceExchange(hosts));
        boolean shared = base.protocols().contains(Protocol.H2_PRIOR_KNOWLEDGE);
        return builder.eventListenerFactory(CallerListener.before(
                        base.eventListenerFactory(),
                        calls.config().observer(),
                        calls.runtime().time()))
                .addInterceptor(interceptor)
                .dispatcher(forFleets(base.dispatcher()))
                .connectionPool(pools.shared())
                .socketFactory(new InstanceSockets(calls.runtime().time(), shared))
                .proxySelector(ServiceProxies.of(hosts, base.proxySelector()));
    }

    /** The service that {@code url} names, or null. Hosts that must be looked up in the registry are not found. */
    public @Nullable String serviceOf(URI url) {
        HttpUrl http = HttpUrl.get(url);
        return http == null ? null : hosts.serviceOf(http);
    }

    public void forget(String service) {
        calls.probes().forget(service);
        early.forget(service);
        pools.evict(service);
    }

    ServicePools pools() {
        return pools;
    }

    private void inBackground(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            task.run(); // This is closed, or the JVM cannot create a thread.
        }
    }

    /** Replaces OkHttp's default limits, under which a whole service would count as one host. */
    private Dispatcher forFleets(Dispatcher base) {
        if (Math.min(base.getMaxRequests(), base.getMaxRequestsPerHost()) >= LARGE_DISPATCHER) {
            return base;
        }
        Dispatcher dispatcher = dispatcher(base.executorService(), false);
        dispatcher.setIdleCallback(base.getIdleCallback());
        return dispatcher;
    }

    private Dispatcher dispatcher(Executor executor, boolean virtual) {
        return new DispatcherExecutor(executor, virtual, failures, this::target, calls).dispatcher();
    }

    private Target target(HttpUrl url) {
        String service = hosts.serviceOf(url);
        return service == null
                ? new Target(url.host() + ":" + url.port(), false, ServicePolicy.defaults())
                : new Target(service, true, balancers.policy(service));
    }

    /** Cancels the own client's calls, and ends its threads and connections. */
    @Override
    public synchronized void close() {
        closed = true;
        calls.outgoing().close();
        threads.shutdown();
        callThreads.shutdown();
        if (own != null) {
            own.dispatcher().cancelAll();
        }
        pools.evictAll();
    }
}
