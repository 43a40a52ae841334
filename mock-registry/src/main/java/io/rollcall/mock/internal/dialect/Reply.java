package io.rollcall.mock.internal.dialect;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A response from an emulated API.
 *
 * @param type the media type of the body
 * @param headers additional response headers
 * @param body the body, which may be shared and must not be modified
 * @param bodyWriter a function that streams a large body, or null to send {@code body}
 */
public record Reply(
        int status,
        String type,
        Map<String, String> headers,
        byte[] body,
        @Nullable Consumer<OutputStream> bodyWriter) {
    private static final byte[] EMPTY_BODY = {};

    public static Reply empty(int status) {
        return text(status, "");
    }

    public static Reply json(int status, byte[] body) {
        return new Reply(status, "application/json", Map.of(), body, null);
    }

    /** Creates a reply that streams its body. */
    public static Reply list(String type, Consumer<OutputStream> body) {
        return new Reply(200, type, Map.of(), EMPTY_BODY, body);
    }

    public static Reply text(int status, String text) {
        byte[] body = text.isEmpty() ? EMPTY_BODY : text.getBytes(StandardCharsets.UTF_8);
        return new Reply(status, "text/plain;charset=UTF-8", Map.of(), body, null);
    }

    public Reply withHeaders(Map<String, String> newHeaders) {
        return new Reply(status, type, newHeaders, body, bodyWriter);
    }

    /** Returns a copy of this reply whose body is serialized to bytes, so that several clients can share the body. */
    public Reply withSerializedBody() {
        if (bodyWriter == null) {
            return this;
        }
        BoundedOutput bytes = new BoundedOutput(size -> {});
        bodyWriter.accept(bytes);
        return new Reply(status, type, headers, bytes.toByteArray(), null);
    }
}
