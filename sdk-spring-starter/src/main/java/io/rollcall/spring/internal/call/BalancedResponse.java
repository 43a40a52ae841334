package io.rollcall.spring.internal.call;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * A response whose attempt counts as in flight until the response is closed. A failure while reading the body counts as
 * a failure of the instance.
 */
final class BalancedResponse implements ClientHttpResponse {
    private final ClientHttpResponse response;
    private final SpringAttempt attempt;
    private @Nullable HttpHeaders headers;

    BalancedResponse(ClientHttpResponse response, SpringAttempt attempt) {
        this.response = response;
        this.attempt = attempt;
    }

    /**
     * Lowers the Retry-After header of this response if an earlier attempt received a shorter Retry-After delay. The
     * change is made on a copy of the headers, because the original headers may be read-only.
     */
    void shortenRetryAfter() {
        attempt.shortenRetryAfter((name, value) -> {
            HttpHeaders changed = new HttpHeaders();
            response.getHeaders().forEach(changed::addAll);
            changed.set(name, value);
            headers = changed;
        });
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
        HttpHeaders changed = headers;
        return changed == null ? response.getHeaders() : changed;
    }

    /**
     * Returns a new stream on each call. A buffered response body can be read twice, first by an interceptor and then
     * by the client.
     */
    @Override
    public InputStream getBody() throws IOException {
        return new BalancedStream(response.getBody(), attempt);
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
