package io.rollcall.internal.probe;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.internal.lease.ProcessRegistrations;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A small server for orchestrator probes, built on the JDK's HTTP server.
 *
 * <p><b>Concurrency.</b> Two threads handle requests, and requests are rejected when their short queue is full. A
 * request that takes longer than {@link #MAX_EXCHANGE} is aborted, so that slow clients cannot occupy both threads.
 */
public final class ProbeServer implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int BACKLOG = 16;
    private static final Duration IDLE = Duration.ofSeconds(30);
    private static final Duration MAX_EXCHANGE = Duration.ofSeconds(2);

    private final ScheduledExecutorService scheduler;
    private final ThreadPoolExecutor threads;
    private final SchedulerLiveness pulse;
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param at the address to listen on. Port 0 picks a free port.
     * @param scheduler the scheduler that the liveness probe monitors
     * @param threadFactory creates daemon threads
     * @throws UncheckedIOException if the address cannot be bound
     */
    public ProbeServer(
            InetSocketAddress at,
            ProcessRegistrations process,
            ScheduledExecutorService scheduler,
            TimeSource time,
            ThreadFactory threadFactory) {
        try {
            this.server = HttpServer.create(at, BACKLOG);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "probes: cannot listen on " + at + " (" + e.getMessage()
                            + "). Next: choose another port, or 0 for any free port.",
                    e);
        }
        this.scheduler = scheduler;
        this.pulse = new SchedulerLiveness(scheduler, time);
        this.threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE.toSeconds(), TimeUnit.SECONDS, new ArrayBlockingQueue<>(BACKLOG), threadFactory);
        threads.allowCoreThreadTimeOut(true);
        server.setExecutor(task -> threads.execute(() -> runWithTimeout(task)));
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

    /** Runs an exchange with a timeout. The timeout interrupts the thread, which closes the connection. */
    private void runWithTimeout(Runnable exchange) {
        Thread reader = Thread.currentThread();
        ScheduledFuture<?> limit;
        try {
            limit = scheduler.schedule(reader::interrupt, MAX_EXCHANGE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return;
        }
        try {
            exchange.run();
        } finally {
            limit.cancel(false);
            Thread.interrupted();
        }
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
