package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import okhttp3.Response;
import tools.jackson.databind.JsonNode;

/**
 * Why etcd refused a request.
 *
 * @param kind how the SDK reacts
 * @param reason for people, safe to log
 */
record GatewayError(Kind kind, String reason) {

    /** The error of an unsuccessful response, which is closed. */
    static GatewayError of(Response response) throws IOException {
        byte[] body;
        try (response) {
            body = Untrusted.bytes(response.body().byteStream(), Untrusted.MAX_BODY);
        }
        try {
            JsonNode json = Json.object(body);
            // Streaming calls, such as a lease's keep-alive, wrap their error.
            return of(json.path("error").isObject() ? json.path("error") : json);
        } catch (UnreadableException e) {
            String text = Untrusted.line(new String(body, UTF_8));
            // etcd's own text, if it has users, for a client certificate that names one. Any other is a proxy's.
            Kind kind = text.startsWith("CommonName")
                    ? Kind.UNAUTHORIZED
                    : RegistryFailures.kindOf(response.code(), Kind.INVALID);
            return new GatewayError(kind, "status " + response.code() + (text.isEmpty() ? "" : ", " + text));
        }
    }

    /** The error in {@code json}. The number is gRPC's, and the field "error" is left out by newer gateways. */
    static GatewayError of(JsonNode json) {
        String message = json.path("message").asString("");
        int code = json.path("code").intValue(json.path("grpc_code").intValue(2));
        return new GatewayError(
                kindOf(code, message), Untrusted.line(message.isEmpty() ? "gRPC status " + code : message));
    }

    /** Whether another token may help: the user may lack a permission instead. */
    boolean isOfToken() {
        return kind == Kind.UNAUTHORIZED && !reason.endsWith("permission denied");
    }

    /** Returns whether a login failed only because {@code auth enable} has not been run. */
    boolean isAuthenticationDisabled() {
        return reason.endsWith("authentication is not enabled");
    }

    /** The same where a user and a password were refused, which is an illegal argument to etcd. */
    GatewayError ofLogin() {
        return kind == Kind.INVALID ? new GatewayError(Kind.UNAUTHORIZED, reason) : this;
    }

    /** By the numbers of <a href="https://grpc.io/docs/guides/status-codes/">gRPC's status codes</a>. */
    private static Kind kindOf(int code, String message) {
        return switch (code) {
            case 4 -> Kind.TIMEOUT;
            case 5 -> Kind.NOT_FOUND;
            case 7, 16 -> Kind.UNAUTHORIZED;
            case 3 -> needsLogin(message) ? Kind.UNAUTHORIZED : Kind.INVALID;
            case 9, 11, 12 -> Kind.INVALID;
            default -> Kind.UNAVAILABLE;
        };
    }

    /** etcd reports a missing token, and a JWT from before the last change of a user or role, as invalid arguments. */
    private static boolean needsLogin(String message) {
        return message.contains("user name is empty") || message.contains("revision of auth store is old");
    }
}
