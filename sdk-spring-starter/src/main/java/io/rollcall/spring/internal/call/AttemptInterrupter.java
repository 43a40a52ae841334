package io.rollcall.spring.internal.call;

import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Enforces the attempt timeout on a blocking HTTP library by interrupting the calling thread. Interrupting is necessary
 * because Spring has no per-request timeout. The interrupt flag is cleared before control returns to the application.
 *
 * <p><em>Concurrency:</em> this object's monitor ensures that the timer interrupts the thread only while the HTTP
 * library is running.
 */
public final class AttemptInterrupter {
    private static final Logger LOG = LoggerFactory.getLogger(AttemptInterrupter.class);

    /**
     * If the HTTP library has not returned within this time after an interrupt, the library is assumed to ignore
     * interrupts.
     */
    private static final Duration GRACE = Duration.ofMillis(100);

    private static final Set<String> WARNED_SERVICES = ConcurrentHashMap.newKeySet();

    private final Thread caller = Thread.currentThread();
    private boolean finished;
    private boolean interrupted;
    private long interruptedNanos;

    /** Sends a request, and blocks until the response headers arrive. */
    public interface Exchange<R> {
        R execute() throws IOException;
    }

    private AttemptInterrupter() {}

    /**
     * Runs {@code exchange} within the timeout of {@code attempt}. A response that arrives late is still returned.
     *
     * @throws SocketTimeoutException if the exchange fails after the timeout has expired
     */
    public static <R> R run(SpringAttempt attempt, Exchange<R> exchange) throws IOException {
        Duration timeout = attempt.timeout();
        return timeout == null ? exchange.execute() : new AttemptInterrupter().run(attempt, exchange, timeout);
    }

    /**
     * Runs the exchange like {@link #run}, and also reads the status code within the timeout. After an upload,
     * HttpURLConnection does not wait for the response until the status code is read. Reading the status code later
     * would bypass the timeout.
     */
    public static ClientHttpResponse send(SpringAttempt attempt, Exchange<ClientHttpResponse> exchange)
            throws IOException {
        return run(attempt, () -> {
            ClientHttpResponse response = exchange.execute();
            response.getStatusCode();
            return response;
        });
    }

    private <R> R run(SpringAttempt attempt, Exchange<R> exchange, Duration timeout) throws IOException {
        CompletableFuture<Boolean> expired =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS);
        expired.thenRun(this::interrupt);
        try {
            R response = exchange.execute();
            if (finish()) {
                warnIfIgnored(attempt, timeout);
            }
            return response;
        } catch (IOException | RuntimeException e) {
            if (!finish()) {
                throw e;
            }
            if (!(NestedExceptionUtils.getMostSpecificCause(e) instanceof InterruptedException)) {
                warnIfIgnored(attempt, timeout);
            }
            // Do not attach the original exception as the cause. Some frameworks interrupt the thread again if they
            // find an InterruptedException among the causes.
            throw new SocketTimeoutException("No response within " + timeout);
        } finally {
            finish();
            expired.complete(false);
        }
    }

    private synchronized void interrupt() {
        if (!finished && !caller.isInterrupted()) {
            interrupted = true;
            interruptedNanos = TimeSource.system().nanoTime();
            caller.interrupt();
        }
    }

    /**
     * Disables the timer, and returns whether the timer has interrupted the thread. In that case, this method also
     * clears the interrupt flag.
     */
    private synchronized boolean finish() {
        if (!finished && interrupted) {
            Thread.interrupted();
        }
        finished = true;
        return interrupted;
    }

    private synchronized void warnIfIgnored(SpringAttempt attempt, Duration timeout) {
        String service = attempt.instance().service();
        if (TimeSource.system().nanoTime() - interruptedNanos > GRACE.toNanos() && WARNED_SERVICES.add(service)) {
            LOG.warn(
                    "A call to {} exceeded its timeout of {}, because its HTTP library ignores interrupts, as Apache"
                            + " HttpClient and HttpURLConnection do. Next: set the library's own timeout with"
                            + " setReadTimeout on the request factory, or with spring.http.clients.read-timeout"
                            + " (Spring Boot 3: spring.http.client.read-timeout). That property applies to Spring"
                            + " Boot's builders, not to new RestTemplate() or RestClient.builder().",
                    service,
                    timeout);
        }
    }
}
