package io.rollcall.nacos;

import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A fully read response from a Nacos server. */
record NacosResponse(Api api, int status, @Nullable String retryAfter, byte[] body) {
    /** An error message can quote the request's query, whose metadata may hold secrets. */
    private static final Pattern QUOTED_QUERY = Pattern.compile("(\\?\\w+|metadata)=.*", Pattern.DOTALL);

    static NacosResponse of(Api api, Response response) throws IOException {
        return new NacosResponse(
                api,
                response.code(),
                response.header("Retry-After"),
                Untrusted.bytes(response.body().byteStream(), Untrusted.MAX_BODY));
    }

    boolean isSuccessful() {
        return status / 100 == 2;
    }

    /** Returns whether the server does not support the requested API version. */
    boolean isApiUnsupported() {
        return status == 404 || status == 410 || status == 501;
    }

    /** Returns whether the server's error, or the mock registry's, names the metadata as the invalid parameter. */
    boolean isMetadataRejected() {
        String text = new String(body, StandardCharsets.UTF_8);
        return status == 400 && (text.contains("'Metadata'") || text.contains("\"metadata\""));
    }

    Kind kind() {
        return RegistryFailures.kindOf(status, Kind.INVALID);
    }

    JsonNode json() throws IOException {
        return Json.object(body);
    }

    /** Returns the status and the server's error message, which may be plain text or a JSON field. */
    String reason() {
        String data = Json.firstText(body, "data");
        String message = data.isEmpty() ? Json.firstText(body, "message") : data;
        String text = new String(body, 0, Math.min(body.length, 1_000), StandardCharsets.UTF_8).strip();
        boolean isText = !text.isEmpty() && "<{[".indexOf(text.charAt(0)) < 0;
        String detail = QUOTED_QUERY
                .matcher(message.isEmpty() && isText ? text : message)
                .replaceFirst("");
        return "status " + status + (detail.isEmpty() ? "" : ", " + Untrusted.line(detail));
    }
}
