package io.rollcall.internal.registry.http;

import io.rollcall.registry.NewerGeneration;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.Untrusted;
import java.io.IOException;
import java.time.Duration;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The problem details of an error response (RFC 9457). The strings are truncated and stripped of control characters, so
 * they are safe to log.
 *
 * @param reason the reason with a leading separator, or an empty string
 * @param action the suggested action, or an empty string
 * @param newer the newer generation that caused a registration conflict, or null
 */
record RegistryProblem(
        String reason, String action, @Nullable NewerGeneration newer) {
    private static final int MAX_BODY = 64 << 10;
    private static final RegistryProblem NONE = new RegistryProblem("", "", null);

    /** Parses an error response. If the body is unreadable, returns empty details instead of throwing. */
    static RegistryProblem of(Response response) {
        try {
            JsonNode json = Json.object(Untrusted.bytes(response.body().byteStream(), MAX_BODY));
            String detail = text(json, "detail");
            String rule = text(json, "rule");
            String reason = (detail.isEmpty() ? text(json, "title") : detail).replaceFirst("\\.$", "");
            String expected = rule.isEmpty() || reason.contains(rule) ? "" : " (expected: " + rule + ")";
            return reason.isEmpty()
                    ? NONE
                    : new RegistryProblem(
                            ", " + reason + expected, text(json, "action"), newer(json.path("registered")));
        } catch (IOException e) {
            return NONE;
        }
    }

    private static @Nullable NewerGeneration newer(JsonNode registered) {
        long generation = registered.path("generation").longValue(-1);
        long age = registered.path("ageMillis").longValue(-1);
        long left = registered.path("leftMillis").longValue(-1);
        return generation < 0 || age < 0 || left < 0
                ? null
                : new NewerGeneration(generation, Duration.ofMillis(age), Duration.ofMillis(left));
    }

    private static String text(JsonNode json, String field) {
        return Untrusted.line(json.path(field).asString(""));
    }
}
