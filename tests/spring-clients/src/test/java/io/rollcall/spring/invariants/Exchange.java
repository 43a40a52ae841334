package io.rollcall.spring.invariants;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request that an application sends, and what the application gets back. Thread-safe. */
final class Exchange {
    /** How the application treats the response body. */
    enum Reading {
        ALL,
        FIRST_BYTE,
        NOTHING
    }

    /**
     * A request that is independent of the client.
     *
     * @param target the path and the query
     * @param intercepted whether the client has an interceptor, which makes Spring buffer the body
     * @param timeout the client's own timeout for the call, if the client has such a setting
     */
    record Request(
            String method,
            String target,
            Map<String, List<String>> headers,
            Payload.Kind body,
            int size,
            boolean intercepted,
            Reading reading,
            @Nullable Duration timeout) {}

    /** The status and the headers of a response. Header names are in lower case. */
    record Head(int status, Map<String, List<String>> headers) {}

    final String authority;
    final Request request;
    final Payload payload;
    final AtomicInteger interceptions = new AtomicInteger();
    final AtomicInteger callbacks = new AtomicInteger();

    /** Completes if the application cancels the call. */
    final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    private volatile @Nullable Head head;
    private volatile byte[] body = new byte[0];

    /** Creates a call to {@code authority}, which is a service name or an address. */
    Exchange(String authority, Request request) {
        this.authority = authority;
        this.request = request;
        this.payload = new Payload(request.body, request.size);
    }

    URI url() {
        return URI.create("http://" + authority + request.target);
    }

    void addHeadersTo(BiConsumer<String, String> headers) {
        request.headers.forEach((name, values) -> values.forEach(value -> headers.accept(name, value)));
    }

    /** Records the start of the response. {@code headers} passes each header to its argument. */
    void recordHead(int status, Consumer<BiConsumer<String, List<String>>> headers) {
        Map<String, List<String>> headerMap = new TreeMap<>();
        headers.accept((name, values) -> headerMap.put(name.toLowerCase(Locale.ROOT), List.copyOf(values)));
        head = new Head(status, headerMap);
    }

    /** Reads as much of the body as the application wants. */
    void readBody(InputStream in) throws IOException {
        body = switch (request.reading) {
            case ALL -> in.readAllBytes();
            case FIRST_BYTE -> in.readNBytes(1);
            case NOTHING -> new byte[0];
        };
    }

    @Nullable
    Head head() {
        return head;
    }

    byte[] body() {
        return body;
    }

    @Override
    public String toString() {
        return "%s %s with %s, %s%s, reading %s"
                .formatted(
                        request.method,
                        request.target,
                        payload,
                        request.headers.keySet(),
                        request.intercepted ? ", intercepted" : "",
                        request.reading);
    }
}
