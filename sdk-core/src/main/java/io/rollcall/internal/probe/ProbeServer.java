package io.rollcall.internal.probe;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.internal.lease.ProcessRegistrations;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.internal.concurrent.JobExecutor;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;

/**
 * A small server for orchestrator probes, built on the JDK's HTTP server.
 *
 * <p><b>Concurrency.</b> Two threads handle requests, and requests are rejected when their short queue is full. A
 * request that takes longer than {@link #MAX_EXCHANGE} is aborted, so that slow clients cannot occupy both threads.
 */
public final class ProbeServer implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int BACKLOG = 16;
    private static final Duration MAX_EXCHANGE = Duration.ofSeconds(2);

    private final SharedThreads sharedThreads;
    private final JobExecutor threads;
    private final SchedulerLiveness pulse;
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param at the address to listen on. Port 0 picks a free port.
     * @param sharedThreads the pool, and the timer that the liveness probe monitors
     * @throws UncheckedIOException if the address cannot be bound
     */
    public ProbeServer(
            InetSocketAddress at, ProcessRegistrations process, SharedThreads sharedThreads, TimeSource time) {
        try {
            this.server = HttpServer.create(at, BACKLOG);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "probes: cannot listen on " + at + " (" + e.getMessage()
                            + "). Next: choose another port, or 0 for any free port.",
                    e);
        }
        this.sharedThreads = sharedThreads;
        this.pulse = new SchedulerLiveness(sharedThreads.timer(), time);
        this.threads = new JobExecutor(sharedThreads.pool(), "probe-server", THREADS);
        server.setExecutor(this::submitExchange);
        server.createContext("/", new ProbeRoutes(process, pulse, threads));
        listen();
    }

    /**
     * Starts the server from a daemon thread. The JDK's server creates its own thread, which inherits the daemon flag
     * and therefore does not keep the JVM alive.
     */
    private void listen() {
        try {
            threads.submit(server::start).get();
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting the probe server", e);
        } catch (ExecutionException e) {
            close();
            throw new IllegalStateException("Failed to start the probe server", e.getCause());
        }
    }

    private void submitExchange(Runnable exchange) {
        if (threads.queueSize() >= BACKLOG) {
            throw new RejectedExecutionException("Too many probe requests are waiting");
        }
        threads.execute(() -> runWithTimeout(exchange));
    }

    /** Runs an exchange with a timeout. The timeout interrupts the thread, which closes the connection. */
    private void runWithTimeout(Runnable exchange) {
        FutureTask<?> task = new FutureTask<>(exchange, true);
        sharedThreads.schedule(MAX_EXCHANGE, () -> task.cancel(true));
        task.run();
    }

    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Stops the server immediately, and closes its threads and connections. */
    @Override
    public void close() {
        pulse.close();
        server.stop(0);
        threads.shutdownNow();
    }
}
