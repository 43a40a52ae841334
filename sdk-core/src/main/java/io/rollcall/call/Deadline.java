package io.rollcall.call;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * When the caller of the request being served stops waiting. A balanced call tells the instance how long its caller
 * still waits, in the header {@value #HEADER}; the instance's filter binds the deadline to the thread that serves the
 * request. Balanced calls that this thread begins end with it, and pass on what is left.
 *
 * <pre>{@code
 * Deadline deadline = Deadline.received(request.getHeader(Deadline.HEADER));
 * if (deadline.isPassed()) {
 *     response.setStatus(504); // nobody waits for the result
 *     return;
 * }
 * try (Deadline.Scope scope = deadline.open()) {
 *     serve(request, response);
 * }
 * }</pre>
 *
 * <p>Threads do not inherit a deadline. If the application hands it to work that continues after the response, the
 * server must call {@link #responseCompleted}. Rollcall's Spring filters and its gRPC interceptor do that. Threadsafe.
 *
 * @since 0.1
 */
public final class Deadline {
    /**
     * The header with the milliseconds left when the request was sent. Envoy sends it too. A duration and not a time,
     * because the clocks of two machines differ.
     */
    public static final String HEADER = "x-envoy-expected-rq-timeout-ms";

    /** No caller waits so long: greater values are a mistake, such as a time in place of a duration. */
    private static final Duration LONGEST = Duration.ofDays(1);

    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,8}");
    private static final Deadline NONE = new Deadline(TimeSource.system(), 0, null);
    private static final ThreadLocal<@Nullable Deadline> CURRENT = new ThreadLocal<>();

    private final TimeSource time;
    private final long startNanos;
    private final @Nullable Duration allowed;
    private volatile boolean lifted;

    private Deadline(TimeSource time, long startNanos, @Nullable Duration allowed) {
        this.time = time;
        this.startNanos = startNanos;
        this.allowed = allowed;
    }

    /** The deadline of the request that this thread serves; one that never passes if it has none. */
    public static Deadline current() {
        Deadline current = CURRENT.get();
        return current == null ? NONE : current;
    }

    /** One that never passes. */
    public static Deadline none() {
        return NONE;
    }

    /** One that passes after {@code left}, which may be zero. */
    public static Deadline in(Duration left) {
        return in(left, TimeSource.system());
    }

    /** One that passes after {@code left} by {@code time}. */
    public static Deadline in(Duration left, TimeSource time) {
        return new Deadline(time, time.nanoTime(), left);
    }

    /**
     * The deadline that a request's header states.
     *
     * @param millis the header's value: a whole number of milliseconds up to one day; any other value, or none, gives a
     *     deadline that never passes
     */
    public static Deadline received(@Nullable String millis) {
        Duration left = parse(millis);
        return left == null ? NONE : in(left);
    }

    private static @Nullable Duration parse(@Nullable String millis) {
        if (millis == null || !MILLIS.matcher(millis).matches()) {
            return null;
        }
        Duration left = Duration.ofMillis(Long.parseLong(millis));
        return left.compareTo(LONGEST) > 0 ? null : left;
    }

    /** How long the caller still waits, zero if it has left; null if that is not known. */
    public @Nullable Duration left() {
        if (allowed == null || lifted) {
            return null;
        }
        Duration left = allowed.minusNanos(time.nanoTime() - startNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Whether the caller has left, so that work for it is in vain. */
    public boolean isPassed() {
        Duration left = left();
        return left != null && left.isZero();
    }

    /**
     * Lifts this deadline, because the response to its request is complete. Calls that start afterwards, for example in
     * a background task, are no longer limited by it. Running calls keep their limit. If the request failed after the
     * deadline had passed, the deadline stays, so that abandoned work still stops.
     *
     * @param failed whether the request ended with a server error or was cancelled
     */
    public void responseCompleted(boolean failed) {
        if (allowed != null && !(failed && isPassed())) {
            lifted = true;
        }
    }

    /** Binds this deadline to this thread until the scope is closed, which restores the previous one. */
    public Scope open() {
        Deadline before = CURRENT.get();
        set(this);
        return () -> set(before);
    }

    private static void set(@Nullable Deadline deadline) {
        if (deadline == null || deadline == NONE) {
            CURRENT.remove();
        } else {
            CURRENT.set(deadline);
        }
    }

    /** While it is open, a deadline is bound to the thread that opened it, which must also close it. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    public String toString() {
        Duration left = left();
        return left == null ? "no deadline" : left + " left";
    }
}
