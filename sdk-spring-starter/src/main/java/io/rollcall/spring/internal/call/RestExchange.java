package io.rollcall.spring.internal.call;

import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/** Makes the balanced calls of a RestClient or RestTemplate, on the caller's thread. Stateless. */
public final class RestExchange {
    /** Sends {@code request}, which has the address and headers of {@code attempt}. */
    public interface Sender {
        ClientHttpResponse send(HttpRequest request, SpringAttempt attempt) throws IOException;
    }

    private RestExchange() {}

    /**
     * Returns the response to the last attempt.
     *
     * @param replayable whether the request's body can be written once more, asked after each attempt
     */
    public static ClientHttpResponse execute(
            BalancedService service, HttpRequest request, BooleanSupplier replayable, Sender sender)
            throws IOException {
        addPropagatedHeaders(request);
        RequestParts parts = new RequestParts(
                request.getMethod(), request.getURI(), request.getHeaders(), Map.of(), request.getAttributes());
        BalancedResponse response = service.call(parts, replayable).execute(attempt -> {
            ClientHttpResponse received = sender.send(new AttemptRequest(request, attempt), attempt);
            attempt.responded(received.getStatusCode().value(), received.getHeaders());
            return new BalancedResponse(received, attempt);
        });
        response.shortenWait();
        return response;
    }

    /** Adds the propagated headers of the request being served, except for those that {@code request} has. */
    public static void addPropagatedHeaders(HttpRequest request) {
        HttpHeaders headers = request.getHeaders();
        PropagatedHeaders.current().addTo(name -> headers.getFirst(name) != null, headers::set);
    }

    /** The request of one attempt. Headers that transformers add to it do not reach the next attempt. */
    private static final class AttemptRequest extends HttpRequestWrapper {
        private final HttpHeaders headers = new HttpHeaders();
        private final URI url;

        private AttemptRequest(HttpRequest request, SpringAttempt attempt) {
            super(request);
            this.url = attempt.url(request.getURI());
            request.getHeaders().forEach(headers::addAll);
            attempt.headers().forEach(headers::set);
        }

        @Override
        public URI getURI() {
            return url;
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }
    }
}
