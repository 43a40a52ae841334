package io.rollcall.consul;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An interceptor that adds the ACL token to requests. If the agent rejects the token and the token has since been
 * rotated, the request is retried once. This class is thread-safe.
 */
final class AclToken implements Interceptor {
    static final String HEADER = "X-Consul-Token";

    private static final Logger LOG = LoggerFactory.getLogger(AclToken.class);
    private static final int MAX_ERROR_BODY = 4 << 10;

    private final Credentials credentials;

    AclToken(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Returns the current token, or null to use the anonymous token. */
    @Nullable
    String current() {
        return RegistryFailures.readCredentials(credentials::token);
    }

    Request.Builder addTo(Request.Builder request) {
        String token = current();
        return token == null ? request.removeHeader(HEADER) : request.header(HEADER, token);
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Response response = chain.proceed(chain.request());
        if (response.code() < 400
                || !ConsulErrors.isTokenRejected(
                        response.code(), response.peekBody(MAX_ERROR_BODY).string())) {
            return response;
        }
        Request retryRequest = withRotatedToken(chain.request());
        if (retryRequest == null) {
            return response;
        }
        response.close();
        return chain.proceed(retryRequest);
    }

    /** Returns the request with a rotated token, or null if the token is unchanged or the token source fails. */
    private @Nullable Request withRotatedToken(Request rejectedRequest) {
        String rejectedToken = rejectedRequest.header(HEADER);
        try {
            boolean isRotated = credentials.tryRefreshToken(rejectedToken == null ? null : "Bearer " + rejectedToken);
            return isRotated ? addTo(rejectedRequest.newBuilder()).build() : null;
        } catch (RuntimeException e) {
            LOG.debug("Failed to refresh the ACL token", e);
            return null;
        }
    }
}
