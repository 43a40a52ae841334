package io.rollcall.internal.call;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import okhttp3.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@code Retry-After} response header (RFC 9110, section 10.2.3), which contains a number of seconds or a
 * date.
 */
public final class RetryAfterHeader {
    public static final String HEADER = "Retry-After";

    private RetryAfterHeader() {}

    /**
     * Returns the requested delay, which is zero for a date in the past. Returns null if the value is absent or
     * invalid.
     */
    public static @Nullable Duration parse(@Nullable String value, TimeSource time) {
        if (value == null) {
            return null;
        }
        if (value.matches("[0-9]{1,9}")) {
            return Duration.ofSeconds(Long.parseLong(value));
        }
        Instant date =
                new Headers.Builder().addUnsafeNonAscii(HEADER, value).build().getInstant(HEADER);
        return date == null ? null : Duration.ofMillis(Math.max(0, date.toEpochMilli() - time.currentTimeMillis()));
    }
}
