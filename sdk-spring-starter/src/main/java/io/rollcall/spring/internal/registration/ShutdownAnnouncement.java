package io.rollcall.spring.internal.registration;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.registration.Registration;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Tells callers in each response that the application is shutting down, because the registry may tell them too late. A
 * request could otherwise go into a connection that is open, but that nobody will read. This class is thread-safe.
 */
public final class ShutdownAnnouncement {
    private volatile String generations = "";

    /** Starts to announce the end of {@code registrations}. */
    public void start(Collection<? extends Registration> registrations) {
        generations = registrations.stream()
                .limit(100) // A long header could make callers reject the response.
                .map(registration -> Long.toString(registration.instance().generation()))
                .collect(Collectors.joining(","));
    }

    /** Sets the header if the announcement has started. */
    public void addTo(BiConsumer<String, String> responseHeaders) {
        if (!generations.isEmpty()) {
            responseHeaders.accept(RollcallHeaders.STOPPING, generations);
        }
    }
}
