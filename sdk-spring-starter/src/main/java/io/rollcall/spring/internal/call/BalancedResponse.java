package io.rollcall.spring.internal.call;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A response whose attempt is in flight until it is closed; a body that breaks counts against the instance. */
final class BalancedResponse implements ClientHttpResponse {
    private final ClientHttpResponse response;
    private final SpringAttempt attempt;
    private @Nullable HttpHeaders headers;

    BalancedResponse(ClientHttpResponse response, SpringAttempt attempt) {
        this.response = response;
        this.attempt = attempt;
    }

    /** Sets the header in a copy, because the response may not permit changes. */
    void shortenWait() {
        attempt.shortenWait((name, value) -> {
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

    /** Asks the response each time, because a buffered one can be read by an interceptor and then by the client. */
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
