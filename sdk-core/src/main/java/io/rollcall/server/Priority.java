package io.rollcall.server;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The priority of a request during an overload. Callers set the {@value #HEADER} header to {@code critical},
 * {@code high}, {@code normal} or {@code low}. A {@link LoadShedder} applies a higher concurrency limit to higher
 * priorities, so it rejects low-priority requests first.
 *
 * @since 0.1
 */
public enum Priority {
    /**
     * A request that is essential to the product. Critical requests are admitted up to 150% of the concurrency limit.
     */
    CRITICAL,
    /**
     * A request that a user is waiting for. High-priority requests are admitted up to 125% of the concurrency limit.
     */
    HIGH,
    /** The default priority. Requests are admitted up to the concurrency limit. */
    NORMAL,
    /**
     * A request that can be postponed, such as a prefetch or a nightly job. Low-priority requests are admitted up to
     * 50% of the concurrency limit.
     */
    LOW;

    /** The request header that carries the priority. */
    public static final String HEADER = "X-Rollcall-Priority";

    /** Parses a header value, ignoring case. Returns {@link #NORMAL} if the value is null or unknown. */
    public static Priority of(@Nullable String value) {
        return switch (value == null ? "" : value.trim().toLowerCase(Locale.ROOT)) {
            case "critical" -> CRITICAL;
            case "high" -> HIGH;
            case "low" -> LOW;
            default -> NORMAL;
        };
    }

    /** Returns the concurrency limit for requests of this priority. */
    int scaleLimit(int limit) {
        return switch (this) {
            case CRITICAL -> limit + Math.max(2, (limit + 1) / 2);
            case HIGH -> limit + (limit + 3) / 4;
            case NORMAL -> limit;
            case LOW -> (limit + 1) / 2;
        };
    }
}
