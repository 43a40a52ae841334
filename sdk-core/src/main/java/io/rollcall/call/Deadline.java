package io.rollcall.call;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The time at which the caller of an incoming request stops waiting for the response. To set a timeout for all calls to
 * a service, use {@link io.rollcall.loadbalancer.policy.ServicePolicy.Builder#timeout} instead.
 *
 * <p>A balanced call sends its remaining time in the {@value #HEADER} header. On the server, a filter binds the
 * deadline to the thread that handles the request. Balanced calls made by that thread time out at the deadline, and
 * they pass the remaining time on to the next service.
 *
 * <pre>{@code
 * Deadline deadline = Deadline.fromHeader(request.getHeader(Deadline.HEADER));
 * if (deadline.isExpired()) {
 *     response.setStatus(504); // the caller has stopped waiting
 *     return;
 * }
 * try (Deadline.Scope scope = deadline.open()) {
 *     serve(request, response);
 * }
 * }</pre>
 *
 * <p>New threads do not inherit a deadline. If background work keeps a deadline after the response is sent, the server
 * must call {@link #responseCompleted} to disable that deadline. Rollcall's Spring filters and gRPC interceptor call
 * {@code responseCompleted} automatically.
 *
 * <p>A header value that is not a number or exceeds one day is ignored. A missed deadline counts as the instance's
 * failure only if it left the call half of the policy's timeout, or 1 s if there is none. Calls of Apache HttpClient
 * and Jetty can run past the deadline, but are then not retried.
 *
 * <p><em>Concurrency:</em> thread-safe.
 *
 * @since 0.1
 */
public final class Deadline {
    /**
     * The request header that holds the remaining time in milliseconds. Envoy sends the same header. The value is a
     * duration rather than a timestamp, because the clocks of two machines may differ.
     */
    public static final String HEADER = "x-envoy-expected-rq-timeout-ms";

    /** The largest accepted header value. A larger value is probably a mistake, such as a timestamp, and is ignored. */
    private static final Duration MAX_DURATION = Duration.ofDays(1);

    private static final Pattern MILLIS_PATTERN = Pattern.compile("[0-9]{1,8}");
    private static final Deadline NONE = new Deadline(TimeSource.system(), 0, null);
    private static final ThreadLocal<@Nullable Deadline> CURRENT = new ThreadLocal<>();

    private final TimeSource time;
    private final long startNanos;
    private final @Nullable Duration timeout;
    private volatile boolean disabled;
    private volatile @Nullable BooleanSupplier responseCommitted;

    private Deadline(TimeSource time, long startNanos, @Nullable Duration timeout) {
        this.time = time;
        this.startNanos = startNanos;
        this.timeout = timeout;
    }

    /** Returns the deadline that is bound to the current thread, or {@link #none()} if there is none. */
    public static Deadline current() {
        Deadline current = CURRENT.get();
        return current == null ? NONE : current;
    }

    /** Returns a deadline that never expires. */
    public static Deadline none() {
        return NONE;
    }

    /** Creates a deadline that expires after {@code timeout}, which may be zero. */
    public static Deadline after(Duration timeout) {
        return after(timeout, TimeSource.system());
    }

    /** Creates a deadline that expires after {@code timeout}, as measured by the given time source. */
    public static Deadline after(Duration timeout, TimeSource time) {
        Objects.requireNonNull(timeout, "after: timeout");
        Objects.requireNonNull(time, "after: time");
        return new Deadline(time, time.nanoTime(), timeout);
    }

    /**
     * Creates a deadline from the value of the {@value #HEADER} request header.
     *
     * @param millis a whole number of milliseconds, up to one day; null or an invalid value results in a deadline that
     *     never expires
     */
    public static Deadline fromHeader(@Nullable String millis) {
        Duration timeout = parse(millis);
        return timeout == null ? NONE : after(timeout);
    }

    private static @Nullable Duration parse(@Nullable String millis) {
        if (millis == null || !MILLIS_PATTERN.matcher(millis).matches()) {
            return null;
        }
        Duration timeout = Duration.ofMillis(Long.parseLong(millis));
        return timeout.compareTo(MAX_DURATION) > 0 ? null : timeout;
    }

    /** Returns the remaining time, or zero if the deadline has expired. Returns null if there is no limit. */
    public @Nullable Duration remaining() {
        BooleanSupplier committed = responseCommitted;
        if (committed != null && committed.getAsBoolean()) {
            disabled = true;
            responseCommitted = null;
        }
        if (timeout == null || disabled) {
            return null;
        }
        Duration timeLeft = timeout.minusNanos(time.nanoTime() - startNanos);
        return timeLeft.isNegative() ? Duration.ZERO : timeLeft;
    }

    /** Returns whether the deadline has expired, which means that the caller is no longer waiting for the response. */
    public boolean isExpired() {
        Duration timeLeft = remaining();
        return timeLeft != null && timeLeft.isZero();
    }

    /**
     * Disables this deadline because the response is committed or complete. Calls that start afterwards, for example in
     * a background task, are not limited by the deadline. Running calls keep their time limit. If the request failed
     * after its deadline, the deadline stays active in order to stop work that the caller has abandoned.
     *
     * @param failed whether the request ended with a server error or was cancelled
     */
    public void responseCompleted(boolean failed) {
        if (timeout != null && !(failed && isExpired())) {
            disabled = true;
        }
        responseCommitted = null;
    }

    /**
     * Disables this deadline as soon as {@code responseCommitted} returns true. An HTTP caller's timeout ends with the
     * response headers, so the deadline must not stop the calls that produce a streamed body. Use this method if the
     * server has no callback for the commit. Otherwise, call {@link #responseCompleted} from that callback.
     *
     * @param responseCommitted tests whether the headers of a response other than a server error have been sent; runs
     *     on any thread that reads this deadline, until {@link #responseCompleted} is called
     */
    public void disableWhen(BooleanSupplier responseCommitted) {
        if (timeout != null) {
            this.responseCommitted = Objects.requireNonNull(responseCommitted, "responseCommitted");
        }
    }

    /** Binds this deadline to the current thread. Closing the returned scope restores the previous deadline. */
    public Scope open() {
        Deadline previousDeadline = CURRENT.get();
        setCurrent(this);
        return () -> setCurrent(previousDeadline);
    }

    private static void setCurrent(@Nullable Deadline deadline) {
        if (deadline == null || deadline == NONE) {
            CURRENT.remove();
        } else {
            CURRENT.set(deadline);
        }
    }

    /** The binding of a deadline to a thread. The thread that opened the scope must also close it. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    public String toString() {
        Duration timeLeft = remaining();
        return timeLeft == null ? "no deadline" : timeLeft + " left";
    }
}
