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
 * An error that etcd returned for a request. Errors are classified by their gRPC status code where possible. This class
 * contains all etcd messages that the backend matches literally. Tests check these messages against a real etcd server.
 *
 * @param kind the failure kind, which determines how the SDK reacts
 * @param reason a human-readable reason that is safe to log
 */
record GatewayError(Kind kind, String reason) {

    /** Parses the error in a response, and closes the response. */
    static GatewayError of(Response response) throws IOException {
        byte[] body;
        try (response) {
            body = Untrusted.bytes(response.body().byteStream(), Untrusted.MAX_BODY);
        }
        try {
            JsonNode json = Json.object(body);
            // Streaming calls, such as the lease keep-alive, nest the error in an "error" object.
            return of(json.path("error").isObject() ? json.path("error") : json);
        } catch (UnreadableException e) {
            String text = Untrusted.line(new String(body, UTF_8));
            // The error is plain text, so it usually comes from a proxy. etcd itself sends only one plain-text error.
            // That error occurs when authentication is enabled and the client certificate has a common name.
            Kind kind = text.startsWith("CommonName")
                    ? Kind.UNAUTHORIZED
                    : RegistryFailures.kindOf(response.code(), Kind.INVALID);
            return new GatewayError(kind, "status " + response.code() + (text.isEmpty() ? "" : ", " + text));
        }
    }

    /** Parses a JSON error with a gRPC status code. Newer gateways omit the "error" field, so "message" is used. */
    static GatewayError of(JsonNode json) {
        String message = json.path("message").asString("");
        int code = json.path("code").intValue(json.path("grpc_code").intValue(2));
        return new GatewayError(
                kindOf(code, message), Untrusted.line(message.isEmpty() ? "gRPC status " + code : message));
    }

    /**
     * Returns the error for a watch that etcd canceled. For such a watch, etcd reports the gRPC status only inside the
     * {@code reason} string.
     */
    static GatewayError ofCanceledWatch(String reason) {
        return new GatewayError(
                reason.contains("PermissionDenied") ? Kind.UNAUTHORIZED : Kind.UNAVAILABLE,
                "canceled" + (reason.isEmpty() ? "" : ", " + reason));
    }

    /** Returns whether a new token may fix this error. A new token does not fix a missing permission. */
    boolean isTokenError() {
        return kind == Kind.UNAUTHORIZED && !reason.endsWith("permission denied");
    }

    /** Returns whether a login failed only because {@code auth enable} has not been run. */
    boolean isAuthenticationDisabled() {
        return reason.endsWith("authentication is not enabled");
    }

    /** Returns this error as a login failure. etcd reports a wrong user name or password as an invalid argument. */
    GatewayError asLoginError() {
        return kind == Kind.INVALID ? new GatewayError(Kind.UNAUTHORIZED, reason) : this;
    }

    /** Maps a <a href="https://grpc.io/docs/guides/status-codes/">gRPC status code</a> to a failure kind. */
    private static Kind kindOf(int code, String message) {
        return switch (code) {
            case 4 -> Kind.TIMEOUT;
            case 5 -> Kind.NOT_FOUND;
            case 7, 16 -> Kind.UNAUTHORIZED;
            case 3 -> needsLogin(message) ? Kind.UNAUTHORIZED : Kind.INVALID;
            case 9 -> isUnfitMember(message) ? Kind.UNAVAILABLE : Kind.INVALID;
            case 11, 12 -> Kind.INVALID;
            default -> Kind.UNAVAILABLE;
        };
    }

    /**
     * Returns whether an invalid-argument error means that the client must log in. etcd sends this error if the token
     * is missing. etcd also sends it if a user or role has changed since the JWT was issued.
     */
    private static boolean needsLogin(String message) {
        return message.contains("user name is empty") || message.contains("revision of auth store is old");
    }

    /** Returns whether only this member rejects the request. Before 3.6, etcd sent these errors as "unavailable". */
    private static boolean isUnfitMember(String message) {
        return message.endsWith("not supported for learner") || message.endsWith("not capable");
    }
}
