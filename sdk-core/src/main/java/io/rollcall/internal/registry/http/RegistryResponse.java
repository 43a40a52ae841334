package io.rollcall.internal.registry.http;

import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A registry response whose body has been read completely.
 *
 * @param status the HTTP status code
 * @param etag the ETag header, or null if it is absent
 * @param incarnation the id that changes when the registry loses its data, or null if it is absent
 * @param body the body, which is empty for status 204 and 304
 */
record RegistryResponse(
        int status, @Nullable String etag, @Nullable String incarnation, byte[] body) {
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;

    static RegistryResponse of(Response response) throws IOException {
        boolean isEmpty = isNotModified(response) || response.code() == NO_CONTENT;
        byte[] body = isEmpty ? new byte[0] : readJson(response.body());
        return new RegistryResponse(
                response.code(), response.header("ETag"), response.header("X-Rollcall-Incarnation"), body);
    }

    static boolean isNotModified(Response response) {
        return response.code() == NOT_MODIFIED;
    }

    private static byte[] readJson(ResponseBody body) throws IOException {
        MediaType type = body.contentType();
        if (type == null
                || !type.type().equals("application")
                || !type.subtype().endsWith("json")) {
            throw new UnreadableException("the response is " + (type == null ? "of no type" : type)
                    + " (expected: application/json). Is this a Rollcall registry, or a proxy in front of one?");
        }
        byte[] bytes = Untrusted.bytes(body.byteStream(), Untrusted.MAX_BODY);
        if (bytes.length == 0) {
            throw new UnreadableException("the response is empty (expected: a JSON object)");
        }
        return bytes;
    }

    /** Parses the body as a JSON object. */
    JsonNode json() throws UnreadableException {
        return Json.object(body);
    }
}
