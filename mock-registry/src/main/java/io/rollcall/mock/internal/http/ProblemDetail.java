package io.rollcall.mock.internal.http;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.ClientText;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An error response in the format of RFC 9457.
 *
 * @param detail a description of the error
 * @param field the invalid field, or null if no single field caused the error
 * @param rule a description of the valid values, or null
 * @param action advice on how the client can resolve the error
 * @param holder the process that owns the instance ID, for generation conflicts
 */
public record ProblemDetail(
        Kind kind,
        String detail,
        @Nullable String field,
        @Nullable String rule,
        String action,
        RejectedRequestException.@Nullable Holder holder) {
    private static final int MAX_DISPLAY_LENGTH = 100;

    /** The error types of the contract. The problem's type URN ends with the constant's name in kebab case. */
    public enum Kind {
        NOT_KNOWN_YET(202, "The upstream registry has not reported this service yet"),
        INVALID_VALUE(400, "A value is invalid"),
        MALFORMED_JSON(400, "The body is not the expected JSON"),
        MALFORMED_BODY(400, "The body is incomplete, or its framing is broken"),
        UNAUTHORIZED(401, "The token is missing or wrong"),
        FOREIGN_PAGE(403, "Cross-origin browser requests are not allowed"),
        UNKNOWN_PATH(404, "The path does not exist"),
        UNKNOWN_INSTANCE(404, "The instance is not registered"),
        METHOD_NOT_ALLOWED(405, "The path does not support this method"),
        BODY_TOO_SLOW(408, "The body did not arrive in time"),
        OLDER_GENERATION(409, "A newer generation is registered"),
        BODY_TOO_LARGE(413, "The body is too large"),
        UNKNOWN_HOST(421, "The host name is not allowed"),
        UNSUPPORTED_MEDIA_TYPE(415, "The body's media type is not supported"),
        TOO_MANY_SUBSCRIPTIONS(429, "There is no memory for another subscription"),
        TOO_MUCH_UNSENT(429, "There is no memory for another response"),
        SOURCE_SILENT(424, "The upstream registry does not respond"),
        INTERNAL_ERROR(500, "The registry failed"),
        LEFT_OUT(501, "This registry does not support the endpoint"),
        TOO_MANY_SUBSCRIBERS(503, "The subscriber limit is reached"),
        STOPPING(503, "The registry is stopping"),
        NOT_KNOWN(503, "The upstream registry has not responded"),
        REGISTRY_FULL(507, "The registry is full");

        private final int status;
        private final String title;

        Kind(int status, String title) {
            this.status = status;
            this.title = title;
        }

        int status() {
            return status;
        }

        String title() {
            return title;
        }

        String type() {
            return "urn:rollcall:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    ProblemDetail(Kind kind, String detail, @Nullable String field, @Nullable String rule, String action) {
        this(kind, detail, field, rule, action, null);
    }

    /** Truncates and sanitizes a client's string for use in an error response. */
    public static String displayText(String value) {
        return ClientText.displayText(value, MAX_DISPLAY_LENGTH);
    }

    static ProblemDetail of(Kind kind, String detail, String action) {
        return new ProblemDetail(kind, detail, null, null, action);
    }

    static ProblemDetail of(RejectedRequestException rejection) {
        Kind kind = switch (rejection.reason()) {
            case INVALID -> Kind.INVALID_VALUE;
            case OLDER_GENERATION -> Kind.OLDER_GENERATION;
            case FULL -> Kind.REGISTRY_FULL;
        };
        String detail = String.valueOf(rejection.getMessage());
        return new ProblemDetail(
                kind, detail, rejection.field(), rejection.rule(), rejection.action(), rejection.holder());
    }
}
