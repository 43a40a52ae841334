package io.rollcall.internal.jdkclient;

import java.net.URI;
import java.net.http.HttpClient.Version;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * A JDK response that is built from an OkHttp response.
 *
 * @param uri the final URI, after redirects
 * @param previousResponse the redirect that preceded this response
 */
record JdkResponse<T>(
        HttpRequest request,
        int statusCode,
        HttpHeaders headers,
        @Nullable T body,
        URI uri,
        Version version,
        Optional<HttpResponse<T>> previousResponse)
        implements HttpResponse<T> {

    static <T> JdkResponse<T> of(HttpRequest request, Response response, @Nullable T body) {
        Response priorResponse = response.priorResponse();
        return new JdkResponse<>(
                request,
                response.code(),
                JdkResponseInfo.headersOf(response),
                body,
                priorResponse == null ? request.uri() : response.request().url().uri(),
                JdkResponseInfo.versionOf(response),
                priorResponse == null ? Optional.empty() : Optional.of(of(request, priorResponse, null)));
    }

    /** Returns empty, because OkHttp does not expose the SSL session. */
    @Override
    public Optional<SSLSession> sslSession() {
        return Optional.empty();
    }
}
