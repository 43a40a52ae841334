package io.rollcall.internal.call;

import io.rollcall.call.CallObserver;
import io.rollcall.call.Deadline;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.http.PortInUrl;
import io.rollcall.internal.address.AllowedNetworks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of balanced calls.
 *
 * @param threads makes the threads that run asynchronous calls of the own client, and hedges of all clients
 * @param keepAlive how long the own client keeps idle connections
 * @param portInUrl what a port in the URL means
 * @param networks the allowed networks
 * @param attempts receives each attempt, or null if there is no listener
 * @param observer follows each call, or null if there is none
 * @param deadlineHeaders tell an instance how long its caller still waits
 * @param circuitBreaker creates the circuit breakers of instances, or null if no service has any
 */
public record CallConfig(
        ThreadFactory threads,
        Duration keepAlive,
        PortInUrl portInUrl,
        AllowedNetworks networks,
        @Nullable Consumer<CallAttemptEvent> attempts,
        @Nullable CallObserver observer,
        List<String> deadlineHeaders,
        @Nullable CircuitBreakers circuitBreaker) {
    /** Below what servers usually keep: 20 s (Tomcat) to 75 s (nginx). */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    /** With the default networks, without listener and circuit breakers. */
    public static CallConfig on(ThreadFactory threads) {
        return new CallConfig(
                threads,
                KEEP_ALIVE,
                PortInUrl.SOCKET,
                AllowedNetworks.DEFAULT,
                null,
                null,
                List.of(Deadline.HEADER),
                null);
    }

    public CallConfig withKeepAlive(Duration keepAlive) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withPortInUrl(PortInUrl portInUrl) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withNetworks(AllowedNetworks networks) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withAttempts(@Nullable Consumer<CallAttemptEvent> attempts) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withObserver(@Nullable CallObserver observer) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withDeadlineHeaders(List<String> deadlineHeaders) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }

    public CallConfig withCircuitBreaker(@Nullable CircuitBreakers circuitBreaker) {
        return new CallConfig(
                threads, keepAlive, portInUrl, networks, attempts, observer, deadlineHeaders, circuitBreaker);
    }
}
