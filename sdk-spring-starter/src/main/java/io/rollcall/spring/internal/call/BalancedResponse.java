package io.rollcall.spring.internal.call;

import io.rollcall.http.RollcallHeaders;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * A response whose attempt counts as in flight until the response is fully read or closed. A failure while reading the
 * body counts as a failure of the instance.
 */
final class BalancedResponse implements ClientHttpResponse {
    private final ClientHttpResponse response;
    private final SpringAttempt attempt;
    private final ResponseProgress progress;
    private @Nullable HttpHeaders headers;

    BalancedResponse(ClientHttpResponse response, SpringAttempt attempt, ResponseProgress progress) {
        this.response = response;
        this.attempt = attempt;
        this.progress = progress;
    }

    /**
     * Prepares the headers for the application. Removes the rejection marker, and lowers Retry-After if an earlier
     * attempt received a shorter delay.
     */
    void adjustHeaders() {
        if (response.getHeaders().getFirst(RollcallHeaders.REFUSED) != null) {
            HeaderValues.remove(writableHeaders(), RollcallHeaders.REFUSED);
        }
        attempt.shortenRetryAfter((name, value) -> writableHeaders().set(name, value));
    }

    /** Returns a copy of the headers, because the original headers may be read-only. */
    private HttpHeaders writableHeaders() {
        if (headers == null) {
            headers = new HttpHeaders();
            response.getHeaders().forEach(headers::addAll);
        }
        return headers;
    }

    @Override
    public HttpStatusCode getStatusCode() throws IOException {
        return response.getStatusCode();
    }

    @Override
    public String getStatusText() throws IOException {
        return response.getStatusText();
    }

    @Override
    public HttpHeaders getHeaders() {
        HttpHeaders modifiedHeaders = headers;
        return modifiedHeaders == null ? response.getHeaders() : modifiedHeaders;
    }

    /**
     * Returns a new stream on each call. A buffered response body can be read twice, first by an interceptor and then
     * by the client.
     */
    @Override
    public InputStream getBody() throws IOException {
        return new BalancedStream(response.getBody(), progress);
    }

    @Override
    public void close() {
        try {
            response.close();
        } finally {
            attempt.close();
        }
    }
}
