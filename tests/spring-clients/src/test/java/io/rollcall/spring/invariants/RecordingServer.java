package io.rollcall.spring.invariants;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;

/** Records each request, and responds as the request's {@link #SCRIPT_HEADER} header says. Thread-safe. */
final class RecordingServer implements AutoCloseable {
    /** The header with the status, the body's size and the body's encoding, separated by spaces. */
    static final String SCRIPT_HEADER = "X-Respond";

    private static final Pattern BOUNDARY = Pattern.compile("boundary=([^;]+)");
    private static final String REDIRECT_PATH = "/moved";

    private final BlockingQueue<Map<String, String>> receivedRequests = new LinkedBlockingQueue<>();
    private final HttpInstance instance = HttpInstance.start("any", "any", this::handle);

    String authority() {
        return instance.instance().build().authority();
    }

    /** Returns the aspects of each request that has arrived since the last call of this method. */
    List<Map<String, String>> takeRequests() {
        List<Map<String, String>> requests = new ArrayList<>();
        receivedRequests.drainTo(requests);
        return requests;
    }

    static String checksum(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return bytes.length + " bytes with the checksum " + Long.toHexString(crc.getValue());
    }

    private void handle(HttpExchange exchange) throws IOException {
        recordRequest(exchange, exchange.getRequestBody().readAllBytes());
        // Some libraries drop the request's headers when a redirect turns a POST into a GET.
        String[] script = Objects.requireNonNullElse(
                        exchange.getRequestHeaders().getFirst(SCRIPT_HEADER), "200 10 plain")
                .split(" ");
        int status = exchange.getRequestURI().getPath().equals(REDIRECT_PATH) ? 200 : Integer.parseInt(script[0]);
        byte[] body = Payload.content(Integer.parseInt(script[1]));
        exchange.getResponseHeaders().put("Set-Cookie", List.of("a=1", "b=2; Expires=Wed, 21 Oct 2099 07:28:00 GMT"));
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        switch (status) {
            case 302, 307 -> exchange.getResponseHeaders().set("Location", REDIRECT_PATH);
            case 429 -> exchange.getResponseHeaders().set("Retry-After", "7");
            case 503 -> exchange.getResponseHeaders().set("X-Rollcall-Refused", "overloaded");
            default -> {}
        }
        if (body.length == 0
                || status == 204
                || status == 304
                || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        if (script[2].equals("gzip")
                && String.valueOf(exchange.getRequestHeaders().get("Accept-Encoding"))
                        .contains("gzip")) {
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            body = gzip(body);
        }
        exchange.sendResponseHeaders(status, script[2].equals("chunked") ? 0 : body.length);
        exchange.getResponseBody().write(body);
    }

    /** Leaves out what differs between any two requests: multipart boundaries and the client's port. */
    private void recordRequest(HttpExchange exchange, byte[] body) {
        Matcher multipart =
                BOUNDARY.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type")));
        String boundary = multipart.find() ? multipart.group(1) : null;
        Map<String, String> aspects = new TreeMap<>();
        aspects.put("method", exchange.getRequestMethod());
        aspects.put("target", exchange.getRequestURI().toString());
        aspects.put("request body", checksum(boundary == null ? body : removeBoundary(boundary, body)));
        exchange.getRequestHeaders()
                .forEach((name, values) -> aspects.put(
                        "request header " + name.toLowerCase(Locale.ROOT),
                        values.toString().replaceAll("boundary=[^;\\]]+|for=\"[^\"]+\"", "…")));
        aspects.remove("request header " + Applications.TARGET_HEADER.toLowerCase(Locale.ROOT));
        aspects.computeIfPresent(
                "request header content-length",
                (name, value) -> value.equals("[" + body.length + "]") ? "the body's length" : value);
        if (exchange.getRequestURI().getPath().equals(REDIRECT_PATH)) {
            // Libraries differ in how they describe the body after a redirect. The body itself is compared.
            List.of("content-length", "content-type", "transfer-encoding")
                    .forEach(name -> aspects.remove("request header " + name));
        }
        receivedRequests.add(aspects);
    }

    private static byte[] removeBoundary(String boundary, byte[] body) {
        return new String(body, StandardCharsets.ISO_8859_1)
                .replace(boundary, "")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    @Override
    public void close() {
        instance.close();
    }
}
