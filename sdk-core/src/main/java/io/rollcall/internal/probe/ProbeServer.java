package io.rollcall.internal.probe;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.internal.lease.LockOut;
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
 * request that takes longer than {@link #EXCHANGE_TIMEOUT} is aborted, so that slow clients cannot occupy both threads.
 */
public final class ProbeServer implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int BACKLOG = 16;
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(2);

    private final SharedThreads sharedThreads;
    private final JobExecutor executor;
    private final SchedulerLiveness liveness;
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param address the address to listen on. Port 0 picks a free port.
     * @param sharedThreads the pool, and the timer that the liveness probe monitors
     * @throws UncheckedIOException if the address cannot be bound
     */
    public ProbeServer(
            InetSocketAddress address,
            ProcessRegistrations process,
            LockOut lockOut,
            SharedThreads sharedThreads,
            TimeSource time) {
        try {
            this.server = HttpServer.create(address, BACKLOG);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "probes: cannot listen on " + address + " (" + e.getMessage()
                            + "). Next: choose another port, or 0 for any free port.",
                    e);
        }
        this.sharedThreads = sharedThreads;
        this.liveness = new SchedulerLiveness(sharedThreads.timer(), time);
        this.executor = new JobExecutor(sharedThreads.pool(), "probe-server", THREADS);
        server.setExecutor(this::submitExchange);
        server.createContext("/", new ProbeRoutes(process, lockOut, liveness, executor));
        startServer();
    }

    /**
     * Starts the server from a daemon thread. The JDK's server creates its own thread, which inherits the daemon flag
     * and therefore does not keep the JVM alive.
     */
    private void startServer() {
        try {
            executor.submit(server::start).get();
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
        if (executor.queueSize() >= BACKLOG) {
            throw new RejectedExecutionException("Too many probe requests are waiting");
        }
        executor.execute(() -> runWithTimeout(exchange));
    }

    /** Runs an exchange with a timeout. The timeout interrupts the thread, which closes the connection. */
    private void runWithTimeout(Runnable exchange) {
        FutureTask<?> task = new FutureTask<>(exchange, true);
        sharedThreads.schedule(EXCHANGE_TIMEOUT, () -> task.cancel(true));
        task.run();
    }

    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Stops the server immediately, and closes its threads and connections. */
    @Override
    public void close() {
        liveness.close();
        server.stop(0);
        executor.shutdownNow();
    }
}
