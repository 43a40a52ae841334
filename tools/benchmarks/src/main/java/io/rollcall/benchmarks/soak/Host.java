package io.rollcall.benchmarks.soak;

import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.BlockingHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A simulated process that runs one instance of each service. Each host has a server for HTTP/1.1 and HTTP/2, a
 * {@link Rollcall}, and a separate network link to the registry.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Only one fault controls a host at a time.
 */
final class Host implements AutoCloseable {
    private static final int WORKERS = 8;
    private static final int HEALTHY_STATUS = 200;

    private final Orders orders;
    private final Undertow server;
    /** The proxy between the callers and this host. */
    private final TcpProxy frontProxy;

    private final Duration keepAlive;
    private final TcpProxy registryLink;
    private final Rollcall rollcall;
    private final List<Registration> registrations;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicInteger activeRequests = new AtomicInteger();
    private volatile int status = HEALTHY_STATUS;
    private volatile Duration delay = Duration.ZERO;

    /**
     * Starts the host.
     *
     * @param keepAlive how long the host keeps idle connections open
     * @param orders records the orders that the host processes
     */
    Host(String name, URI registry, Duration keepAlive, Orders orders) {
        this.keepAlive = keepAlive;
        this.orders = orders;
        this.server = Undertow.builder()
                .setServerOption(UndertowOptions.ENABLE_HTTP2, true)
                .setIoThreads(1)
                .setWorkerThreads(WORKERS)
                .addHttpListener(0, "127.0.0.1")
                .setHandler(new BlockingHandler(this::respond))
                .build();
        server.start();
        this.frontProxy =
                TcpProxy.to((InetSocketAddress) server.getListenerInfo().get(0).getAddress());
        this.registryLink = TcpProxy.to(registry);
        this.rollcall = Rollcall.builder()
                .registry(registryLink.uri().toString())
                .heartbeatInterval(SoakConfig.HEARTBEAT_INTERVAL)
                .registryTimeout(SoakConfig.REQUEST_TIMEOUT)
                .drainDelay(SoakConfig.DRAIN_DELAY)
                .build();
        this.registrations = SoakConfig.SERVICES.stream()
                .map(service -> rollcall.register(ServiceInstance.named(service)
                        .id(service + "-" + name)
                        .host(frontProxy.address().getAddress().getHostAddress())
                        .port(frontProxy.address().getPort())
                        .build()))
                .toList();
    }

    private void respond(HttpServerExchange exchange) throws IOException, InterruptedException {
        activeRequests.incrementAndGet();
        exchange.addExchangeCompleteListener((completedExchange, next) -> {
            activeRequests.decrementAndGet();
            next.proceed();
        });
        exchange.getInputStream().readAllBytes();
        stopped.await(delay.toNanos(), TimeUnit.NANOSECONDS);
        String order = exchange.getRequestHeaders().getFirst(Orders.HEADER);
        if (order != null) {
            orders.process(order); // A failing host processes the order too, so a retry after its 503 is a violation.
        }
        exchange.setStatusCode(status);
        exchange.getResponseSender().send("ok");
    }

    /** Returns the host and port that callers connect to. */
    String authority() {
        return instances().get(0).authority();
    }

    /** Returns the instances that the registry should list for this host. */
    List<ServiceInstance> instances() {
        return registrations.stream().map(Registration::instance).toList();
    }

    /** Makes the existing connections from callers half-open. New connections still work. */
    void stallCallerConnections() {
        frontProxy.stallOpenConnections();
    }

    /** Resumes the half-open connections, which then close if their callers have closed them. */
    void resumeCallerConnections() {
        frontProxy.heal();
    }

    /** Returns the proxy between this host and the registry. */
    TcpProxy link() {
        return registryLink;
    }

    /**
     * Closes the connections that have been idle for longer than the keep-alive time, and returns how many were closed.
     * If any request is in progress, this method closes no connection. A connection that looks idle could be waiting
     * for the response to that request.
     */
    int closeIdleConnections() {
        return activeRequests.get() == 0 ? frontProxy.closeIdle(keepAlive) : 0;
    }

    /** Sets the status of subsequent responses. */
    void setStatus(int newStatus) {
        status = newStatus;
    }

    /** Sets the delay of subsequent responses. */
    void setDelay(Duration newDelay) {
        delay = newDelay;
    }

    boolean isHealthy() {
        return status == HEALTHY_STATUS;
    }

    /** Changes the metadata of all instances on this host. */
    void updateMetadata(String key, String value) {
        registrations.forEach(registration -> registration.update(instance -> instance.metadata(key, value)));
    }

    /** Simulates a killed process, which stops sending and responding. The host's resources are released later. */
    void crash() {
        registryLink.refuse();
        frontProxy.refuse();
        server.stop();
        stopped.countDown();
    }

    /** Deregisters the instances and then stops the server. */
    @Override
    public void close() {
        rollcall.close();
        frontProxy.close();
        server.stop();
        stopped.countDown();
        registryLink.close();
    }
}
