package io.rollcall.spring.internal.call;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * Reads and removes HTTP headers. The Spring Boot 3 starter uses this class instead of its Spring Boot 4 counterpart.
 */
public final class HeaderValues {
    private HeaderValues() {}

    /** Returns all values of a header, or null if the header is absent. */
    public static @Nullable List<String> of(HttpHeaders headers, String name) {
        return headers.get(name);
    }

    /** Removes all values of a header. */
    public static void remove(HttpHeaders headers, String name) {
        headers.remove(name);
    }
}
