package io.rollcall.internal.header;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the time after which a server closes an idle connection, as in {@code Keep-Alive: timeout=5, max=100}. */
public final class KeepAliveHeader {
    private static final Pattern TIMEOUT = Pattern.compile("(?i)\\btimeout\\s*=\\s*\"?([1-9][0-9]{0,5})\\b");
    private static final long MAX_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private KeepAliveHeader() {}

    /**
     * Returns how long the connection may be idle and still get a request, or {@link Long#MAX_VALUE} if the header has
     * no positive timeout. The result is 25% shorter than the timeout, but at most 1 s, because the server's timer
     * starts earlier, and the request needs time to arrive.
     */
    public static long maxIdleNanos(@Nullable String header) {
        Matcher timeout = header == null ? null : TIMEOUT.matcher(header);
        if (timeout == null || !timeout.find()) {
            return Long.MAX_VALUE;
        }
        long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(timeout.group(1)));
        return nanos - Math.min(nanos / 4, MAX_MARGIN_NANOS);
    }
}
