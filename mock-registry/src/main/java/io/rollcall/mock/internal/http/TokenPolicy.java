package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests with the registry's token. Accepts a bearer token, a basic authentication password, or the
 * token formats of Consul and Nacos. Immutable.
 */
public final class TokenPolicy {
    /** The paths in this set need no token because they reveal no registrations. The web UI prompts for the token. */
    private static final Set<String> PUBLIC_PATHS = Set.of("/", "/openapi.yaml", "/healthz", "/readyz");

    private static final Pattern PAGE_FILE = Pattern.compile("/page/files/[a-z-]+\\.(js|css)");
    private static final Pattern NACOS_LOGIN = Pattern.compile("/nacos/v[123]/auth/(users?/)?login/?");
    private static final HttpString CONSUL_TOKEN_HEADER = new HttpString("X-Consul-Token");

    private final byte @Nullable [] token;

    /** @param token the required token, or null to allow every request */
    public TokenPolicy(@Nullable String token) {
        this.token = token == null ? null : token.getBytes(StandardCharsets.UTF_8);
    }

    /** @throws ProblemException if the required token is missing or wrong */
    public void check(HttpServerExchange exchange) {
        if (token == null || isPublic(exchange.getRequestPath()) || hasToken(exchange)) {
            return;
        }
        exchange.getResponseHeaders().put(Headers.WWW_AUTHENTICATE, "Bearer realm=\"rollcall\"");
        throw new ProblemException(
                Kind.UNAUTHORIZED,
                "Authorization",
                "missing or wrong",
                "Bearer and the registry's token",
                "Send the token that the registry was started with.");
    }

    private static boolean isPublic(String path) {
        return PUBLIC_PATHS.contains(path)
                || PAGE_FILE.matcher(path).matches()
                || NACOS_LOGIN.matcher(path).matches();
    }

    private boolean hasToken(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String path = exchange.getRequestPath();
        return isToken(headers.getFirst(CONSUL_TOKEN_HEADER))
                || isToken(extractToken(headers.getFirst(Headers.AUTHORIZATION)))
                || path.startsWith("/nacos/") && isToken(RequestParameters.query(exchange, "accessToken"))
                // Older Consul clients, such as Spring Cloud for Boot 3, send the token in the query.
                || path.startsWith("/v1/") && isToken(RequestParameters.query(exchange, "token"));
    }

    private static @Nullable String extractToken(@Nullable String authorization) {
        if (authorization == null) {
            return null;
        }
        int schemeEnd = Math.max(0, authorization.indexOf(' '));
        String value = authorization.substring(schemeEnd).strip();
        return switch (authorization.substring(0, schemeEnd).toLowerCase(Locale.ROOT)) {
            case "bearer" -> value;
            case "basic" -> decodePassword(value);
            default -> null;
        };
    }

    private static @Nullable String decodePassword(String base64) {
        try {
            String pair = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
            return pair.substring(pair.indexOf(':') + 1);
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    /** Compares in constant time to prevent timing attacks. */
    private boolean isToken(@Nullable String candidate) {
        return candidate != null && MessageDigest.isEqual(token, candidate.getBytes(StandardCharsets.UTF_8));
    }
}
