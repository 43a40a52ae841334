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
 * @param newerGeneration the newer generation that caused a registration conflict, or null
 */
record RegistryProblem(
        String reason, String action, @Nullable NewerGeneration newerGeneration) {
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final RegistryProblem NONE = new RegistryProblem("", "", null);

    /** Parses an error response. If the body is unreadable, returns empty details instead of throwing. */
    static RegistryProblem of(Response response) {
        try {
            JsonNode json = Json.object(Untrusted.bytes(response.body().byteStream(), MAX_BODY_BYTES));
            String detail = readString(json, "detail");
            String rule = readString(json, "rule");
            String reason = (detail.isEmpty() ? readString(json, "title") : detail).replaceFirst("\\.$", "");
            String ruleSuffix = rule.isEmpty() || reason.contains(rule) ? "" : " (expected: " + rule + ")";
            return reason.isEmpty()
                    ? NONE
                    : new RegistryProblem(
                            ", " + reason + ruleSuffix,
                            readString(json, "action"),
                            readNewerGeneration(json.path("registered")));
        } catch (IOException e) {
            return NONE;
        }
    }

    private static @Nullable NewerGeneration readNewerGeneration(JsonNode entry) {
        long generation = entry.path("generation").longValue(-1);
        long ageMillis = entry.path("ageMillis").longValue(-1);
        long remainingMillis = entry.path("leftMillis").longValue(-1);
        return generation < 0 || ageMillis < 0 || remainingMillis < 0
                ? null
                : new NewerGeneration(generation, Duration.ofMillis(ageMillis), Duration.ofMillis(remainingMillis));
    }

    private static String readString(JsonNode json, String field) {
        return Untrusted.line(json.path(field).asString(""));
    }
}
