package io.rollcall.mock.internal.server;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.internal.check.RegistryJson;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Logs each completed request as one line of JSON. Query strings and headers other than User-Agent are omitted because
 * they may contain secrets.
 *
 * <p><b>Concurrency.</b> I/O threads add lines to a bounded queue, and a separate thread writes them. If the output is
 * slow or fails, the log drops lines and later reports how many were dropped.
 */
public final class AccessLog implements HttpHandler, AutoCloseable {
    private static final Logger LOG = System.getLogger(AccessLog.class.getName());
    private static final int MAX_QUEUED_LINES = 2_000;
    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    private final OutputStream out;
    private final RegistryClock clock;
    private final HttpHandler next;
    private final AtomicLong droppedLines = new AtomicLong();
    private final ThreadPoolExecutor writer;
    /** Accessed only by the writer thread. */
    private boolean lastWriteFailed;

    /**
     * Creates an access log.
     *
     * @param threadName the name of the writer thread
     * @param next the handler that processes the requests
     */
    public AccessLog(OutputStream out, RegistryClock clock, String threadName, HttpHandler next) {
        this.out = out;
        this.clock = clock;
        this.next = next;
        this.writer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED_LINES),
                task -> {
                    Thread thread = new Thread(task, threadName);
                    thread.setDaemon(true);
                    return thread;
                },
                (line, executor) -> droppedLines.incrementAndGet());
    }

    /** One log line. The status is 0 if the registry sent no response. */
    record Line(
            String time,
            String client,
            String method,
            String path,
            int status,
            double millis,
            long bytes,
            @Nullable String agent) {}

    /** A log line that reports how many lines were dropped. */
    record Omitted(long omitted) {}

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        long receivedMillis = clock.millis();
        long startNanos = clock.nanos();
        String agent = exchange.getRequestHeaders().getFirst(Headers.USER_AGENT);
        exchange.addExchangeCompleteListener((completedExchange, nextListener) -> {
            Line line = new Line(
                    Instant.ofEpochMilli(receivedMillis).toString(),
                    completedExchange.getSourceAddress().getAddress().getHostAddress(),
                    completedExchange.getRequestMethod().toString(),
                    completedExchange.getRequestPath(),
                    completedExchange.isResponseStarted() ? completedExchange.getStatusCode() : 0,
                    Math.round((clock.nanos() - startNanos) / 1e3) / 1e3,
                    completedExchange.getResponseBytesSent(),
                    agent);
            writer.execute(() -> write(line));
            nextListener.proceed();
        });
        next.handleRequest(exchange);
    }

    /** Writes a line. Tries again even after an earlier failure, because disk space may have been freed. */
    private void write(Line line) {
        long droppedCount = droppedLines.getAndSet(0);
        try {
            if (droppedCount > 0) {
                out.write(encodeLine(new Omitted(droppedCount)));
                droppedCount = 0;
            }
            out.write(encodeLine(line));
            if (writer.getQueue().isEmpty()) {
                out.flush();
            }
            lastWriteFailed = false;
        } catch (IOException e) {
            droppedLines.addAndGet(droppedCount + 1);
            if (!lastWriteFailed) {
                LOG.log(Level.WARNING, "Failed to write the access log; dropping lines until writing succeeds", e);
            }
            lastWriteFailed = true;
        }
    }

    private static byte[] encodeLine(Object line) {
        return (RegistryJson.MAPPER.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Waits up to one second for queued lines, then stops the writer thread. The output stream stays open. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writer.shutdownNow();
    }
}
