package io.rollcall.mock.internal.server;

import io.rollcall.mock.clock.RegistryClock;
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
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Logs each completed request as one line of JSON. Query strings and headers other than User-Agent are omitted because
 * they may contain secrets.
 *
 * <p><b>Concurrency.</b> I/O threads add lines to a bounded queue, and a separate thread writes them. If the output is
 * slow or fails, the log drops lines and later reports how many were dropped.
 */
public final class AccessLog implements HttpHandler, AutoCloseable {
    private static final Logger LOG = System.getLogger(AccessLog.class.getName());
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .build();
    private static final int MAX_WAITING = 2_000;
    private static final long LAST_LINES_MILLIS = 1_000;

    private final OutputStream out;
    private final RegistryClock clock;
    private final HttpHandler next;
    private final AtomicLong omitted = new AtomicLong();
    private final ThreadPoolExecutor writer;
    /** Accessed only by the writer thread. */
    private boolean failed;

    /**
     * Creates an access log.
     *
     * @param thread the name of the writer thread
     * @param next the handler that processes the requests
     */
    public AccessLog(OutputStream out, RegistryClock clock, String thread, HttpHandler next) {
        this.out = out;
        this.clock = clock;
        this.next = next;
        this.writer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                task -> {
                    Thread writing = new Thread(task, thread);
                    writing.setDaemon(true);
                    return writing;
                },
                (line, full) -> omitted.incrementAndGet());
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
        long received = clock.millis();
        long start = clock.nanos();
        String agent = exchange.getRequestHeaders().getFirst(Headers.USER_AGENT);
        exchange.addExchangeCompleteListener((done, proceed) -> {
            Line line = new Line(
                    Instant.ofEpochMilli(received).toString(),
                    done.getSourceAddress().getAddress().getHostAddress(),
                    done.getRequestMethod().toString(),
                    done.getRequestPath(),
                    done.isResponseStarted() ? done.getStatusCode() : 0,
                    Math.round((clock.nanos() - start) / 1e3) / 1e3,
                    done.getResponseBytesSent(),
                    agent);
            writer.execute(() -> write(line));
            proceed.proceed();
        });
        next.handleRequest(exchange);
    }

    /** Writes a line. Tries again even after an earlier failure, because disk space may have been freed. */
    private void write(Line line) {
        long left = omitted.getAndSet(0);
        try {
            if (left > 0) {
                out.write(bytes(new Omitted(left)));
                left = 0;
            }
            out.write(bytes(line));
            if (writer.getQueue().isEmpty()) {
                out.flush();
            }
            failed = false;
        } catch (IOException e) {
            omitted.addAndGet(left + 1);
            if (!failed) {
                LOG.log(Level.WARNING, "Failed to write the access log; dropping lines until writing succeeds", e);
            }
            failed = true;
        }
    }

    private static byte[] bytes(Object line) {
        return (JSON.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Waits up to one second for queued lines, then stops the writer thread. The output stream stays open. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            writer.awaitTermination(LAST_LINES_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writer.shutdownNow();
    }
}
