package io.rollcall.http;

import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes a balanced call that got no response. The exception provides the reason, the attempts, and whether a server
 * may have processed the request. Rollcall does not create this exception if the caller cancels the call or the
 * caller's own code fails.
 *
 * <p>Each client still throws the exception that its API specifies, such as a {@link java.net.SocketTimeoutException}
 * or Spring's {@code ResourceAccessException}. Use {@link #find} to extract the {@code ServiceCallException}:
 *
 * <pre>{@code
 * try (Response response = rollcall.httpClient().newCall(payment).execute()) {
 *     return parse(response);
 * } catch (IOException e) {
 *     boolean safeToRetry = ServiceCallException.find(e)
 *             .filter(failure -> !failure.mayHaveBeenProcessed())
 *             .isPresent();
 *     return safeToRetry ? retryLater(payment) : reconcile(payment);
 * }
 * }</pre>
 *
 * <p>The cause is usually the last attempt's exception. The exceptions of earlier attempts are attached as suppressed
 * exceptions.
 *
 * <p>Rollcall cannot see the retries of another HTTP library. If the JDK's client repeats a GET on a connection that is
 * refused, {@code mayHaveBeenProcessed()} is false although the instance may have read the first copy. A failure inside
 * the library, such as a timeout of Reactor Netty's pool or a PATCH with {@code HttpURLConnection}, has no such
 * exception.
 *
 * @since 0.1
 */
public final class ServiceCallException extends IOException {
    private static final long serialVersionUID = 2L;

    private final String service;
    private final Reason reason;
    private final transient @Nullable List<Attempt> attempts;
    private final boolean mayHaveBeenProcessed;

    /**
     * The reason why a call got no response. If there were several attempts, the last attempt determines the reason.
     * Later versions may add constants.
     *
     * @since 0.1
     */
    public enum Reason {
        /** The service has no instance that may receive the request. */
        NO_INSTANCE,

        /** The first lookup of the service failed, so its instances are unknown. */
        REGISTRY_UNAVAILABLE,

        /** The circuit breakers of all eligible instances are open. */
        CIRCUIT_OPEN,

        /** The service's {@link io.rollcall.loadbalancer.policy.Bulkhead} and its queue are full. */
        BULKHEAD_FULL,

        /** The connection or its TLS handshake failed, either to the instance or to the target of a redirect. */
        CONNECT_FAILED,

        /** The connection was closed or reset before the response headers arrived. */
        CONNECTION_LOST,

        /** The instance rejected the request without a response, as with HTTP/2's {@code REFUSED_STREAM}. */
        REJECTED,

        /** The instance's response violated the protocol. */
        PROTOCOL_ERROR,

        /** A timeout of the service's policy or of the HTTP client expired. */
        TIMEOUT,

        /** The {@linkplain io.rollcall.call.Deadline deadline} of the incoming request has expired. */
        DEADLINE_EXCEEDED,

        /** The {@link io.rollcall.Rollcall} that made the call was closed. */
        CLOSED
    }

    /**
     * One attempt of a failed call. Immutable.
     *
     * @param instance the instance that was called
     * @param outcome how the attempt ended
     * @param duration the time until the response headers arrived, or until the attempt failed
     * @since 0.1
     */
    public record Attempt(ServiceInstance instance, Outcome outcome, Duration duration) {}

    /**
     * Creates an exception. Applications need this constructor only for tests.
     *
     * @param attempts the attempts in the order in which they started; the list is copied
     */
    public ServiceCallException(
            String service,
            Reason reason,
            List<Attempt> attempts,
            boolean mayHaveBeenProcessed,
            String message,
            @Nullable Throwable cause) {
        super(message, cause);
        this.service = service;
        this.reason = reason;
        this.attempts = List.copyOf(attempts);
        this.mayHaveBeenProcessed = mayHaveBeenProcessed;
    }

    /**
     * Returns the outermost {@code ServiceCallException} among {@code thrown}, its causes and their suppressed
     * exceptions. Returns empty if there is none, for example after a cancelled call. If the result is empty, assume
     * that the request may have been processed.
     */
    public static Optional<ServiceCallException> find(Throwable thrown) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Throwable> queue = new ArrayDeque<>(List.of(thrown));
        while (!queue.isEmpty()) {
            Throwable candidate = queue.remove();
            if (candidate instanceof ServiceCallException callException) {
                return Optional.of(callException);
            }
            if (seen.add(candidate)) {
                Optional.ofNullable(candidate.getCause()).ifPresent(queue::add);
                Collections.addAll(queue, candidate.getSuppressed());
            }
        }
        return Optional.empty();
    }

    /** Returns the name of the service that was called. */
    public String service() {
        return service;
    }

    /** Returns why the call got no response. */
    public Reason reason() {
        return reason;
    }

    /**
     * Returns the call's attempts in the order in which they started, including hedges and attempts that were
     * redirected. The list is unmodifiable. The list is empty if no instance was called, or if this exception was
     * deserialized.
     */
    public List<Attempt> attempts() {
        return attempts == null ? List.of() : attempts;
    }

    /**
     * Returns whether any server may have processed the request, in any attempt or before a redirect. If this method
     * returns false, the application can safely retry even a request that is not idempotent.
     */
    public boolean mayHaveBeenProcessed() {
        return mayHaveBeenProcessed;
    }
}
