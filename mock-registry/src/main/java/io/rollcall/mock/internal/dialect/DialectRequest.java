package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.ClientText;
import java.util.Deque;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A fully received request to an emulated API.
 *
 * @param path the path parameters
 * @param query the query parameters, where a parameter without a value maps to an empty string
 * @param headers a function that returns the first value of a header, or null if the header is absent
 * @param body the request body, at most 64 KiB
 */
public record DialectRequest(
        Map<String, String> path,
        Map<String, Deque<String>> query,
        UnaryOperator<@Nullable String> headers,
        byte[] body) {
    private static final int MAX_DISPLAY_LENGTH = 100;

    /** Returns a path parameter. This method decodes slashes, which Undertow leaves encoded. */
    public String path(String name) {
        return path.getOrDefault(name, "").replace("%2F", "/").replace("%2f", "/");
    }

    /** Returns a path parameter, truncated and sanitized for use in a message. */
    public String pathForDisplay(String name) {
        return ClientText.displayText(path(name), MAX_DISPLAY_LENGTH);
    }

    /** Returns the first value of a query parameter, or null if the parameter is absent. */
    public @Nullable String query(String name) {
        Deque<String> values = query.get(name);
        return values == null ? null : values.peekFirst();
    }

    /** Returns the first value of a query parameter, or {@code defaultValue} if the parameter is absent or empty. */
    public String query(String name, String defaultValue) {
        String value = query(name);
        return value == null || value.isEmpty() ? defaultValue : value;
    }

    /** Returns whether a flag is set, as in {@code ?passing}, {@code ?passing=true} or {@code ?passing=1}. */
    public boolean flag(String name) {
        String value = query(name);
        return value != null && (value.isEmpty() || value.equalsIgnoreCase("true") || value.equals("1"));
    }

    /**
     * Returns a required query parameter.
     *
     * @throws RejectedRequestException if the parameter is absent or empty
     */
    public String requireQuery(String name) {
        String value = query(name);
        if (value == null || value.isEmpty()) {
            throw RejectedRequestException.invalid(name, value, "a parameter that is not empty");
        }
        return value;
    }

    /** Returns the first value of a header, or an empty string if the header is absent. */
    public String header(String name) {
        String value = headers.apply(name);
        return value == null ? "" : value;
    }
}
