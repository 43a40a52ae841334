package io.rollcall.spring.internal.propagation;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The headers that are copied from an incoming request to outgoing load-balanced calls. The headers are stored in a
 * thread-local variable or in a reactive context.
 *
 * <p>Child threads do not inherit the headers, because a pooled thread would keep them long after their request has
 * completed. Micrometer Context Propagation can transfer the headers to other threads through
 * {@link PropagatedHeadersAccessor}. This record is immutable.
 *
 * @param values the header values by name
 */
public record PropagatedHeaders(Map<String, String> values) {
    /** The key of the headers in reactive contexts and in Micrometer Context Propagation. */
    public static final String KEY = "rollcall.propagated-headers";

    public static final PropagatedHeaders NONE = new PropagatedHeaders(Map.of());

    private static final ThreadLocal<@Nullable PropagatedHeaders> CURRENT = new ThreadLocal<>();

    public PropagatedHeaders {
        values = Map.copyOf(values);
    }

    /** Returns the headers that are bound to the current thread. */
    public static PropagatedHeaders current() {
        PropagatedHeaders headers = CURRENT.get();
        return headers == null ? NONE : headers;
    }

    /** Binds these headers to the current thread. Closing the returned scope restores the previous headers. */
    public Scope open() {
        PropagatedHeaders previousHeaders = CURRENT.get();
        CURRENT.set(this);
        return previousHeaders == null ? CURRENT::remove : () -> CURRENT.set(previousHeaders);
    }

    static void removeFromThread() {
        CURRENT.remove();
    }

    /** Defines which headers are propagated. */
    public interface Names {
        /**
         * Extracts the propagated headers from a request. Multiple values are joined with commas. If a header is
         * missing, its value is read from the W3C baggage, which applications without Rollcall also forward.
         *
         * @param headerGetter returns the values of a request header, or null if the header is absent
         */
        PropagatedHeaders of(Function<String, @Nullable List<String>> headerGetter);
    }

    /** A binding of values to a thread. The thread that opened the scope must close it. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Adds the headers to a request.
     *
     * @param hasHeader tests whether the request already has a header, in which case the header is not overwritten
     */
    public void addTo(Predicate<String> hasHeader, BiConsumer<String, String> headerSetter) {
        values.forEach((name, value) -> {
            if (!hasHeader.test(name)) {
                headerSetter.accept(name, value);
            }
        });
    }
}
