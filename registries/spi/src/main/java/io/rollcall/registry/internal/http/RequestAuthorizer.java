package io.rollcall.registry.internal.http;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryFailures;
import okhttp3.Authenticator;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.Route;
import org.jspecify.annotations.Nullable;

/**
 * Adds the {@code Authorization} header to a backend's HTTP requests. This class is also an OkHttp authenticator that
 * supports token rotation. If a request gets a 401 response and the credentials have since changed, the request is
 * retried once. This class is thread-safe.
 */
public final class RequestAuthorizer implements Authenticator {
    private static final String HEADER = "Authorization";
    private static final int UNAUTHORIZED = 401;

    private final Credentials credentials;

    /** Creates an authorizer that reads {@code credentials} for each request. */
    public RequestAuthorizer(Credentials credentials) {
        this.credentials = credentials;
    }

    /**
     * Returns {@code request} with the current credentials added.
     *
     * @throws io.rollcall.registry.RegistryException of kind UNAUTHORIZED if the credentials are unavailable
     */
    public Request authorize(Request request) {
        String authorization = RegistryFailures.readCredentials(credentials::authorization);
        return authorization == null
                ? request
                : request.newBuilder().header(HEADER, authorization).build();
    }

    @Override
    public @Nullable Request authenticate(@Nullable Route route, Response response) {
        Response priorResponse = response.priorResponse();
        boolean isRetry = priorResponse != null && priorResponse.code() == UNAUTHORIZED;
        String sentHeader = response.request().header(HEADER);
        return !isRetry && RegistryFailures.readCredentials(() -> credentials.tryRefreshToken(sentHeader))
                ? authorize(response.request())
                : null;
    }
}
