package io.rollcall.http;

import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The response header in which a server reports how many requests it is processing. Send the {@value #HEADER} header if
 * a service has many callers that use a load-aware strategy, such as least-request or peak-EWMA. With this header, each
 * caller sees the total load of an instance instead of only its own requests. Prequal (Wydrowski et al., 2024) uses the
 * same approach.
 *
 * <p>A {@link io.rollcall.server.LoadShedder} provides the number of requests in flight, even if the server is not
 * overloaded:
 *
 * <pre>{@code
 * response.setHeader(RequestsInFlight.HEADER, Integer.toString(shedder.inProgress()));
 * }</pre>
 *
 * <p>This class is stateless.
 *
 * @since 0.1
 */
public final class RequestsInFlight {
    /** The name of the response header. Its value is an integer from 0 to 1,000,000. */
    public static final String HEADER = "X-Rollcall-Load";

    /**
     * The largest accepted header value. No real server handles more concurrent requests, so a larger value is ignored.
     */
    private static final int LIMIT = 1_000_000;

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,7}");

    private RequestsInFlight() {}

    /** Parses the header value. Returns empty if the value is null or invalid. */
    static OptionalInt reported(@Nullable String value) {
        if (value == null || !DIGITS.matcher(value).matches()) {
            return OptionalInt.empty();
        }
        int inFlight = Integer.parseInt(value);
        return inFlight <= LIMIT ? OptionalInt.of(inFlight) : OptionalInt.empty();
    }
}
