package io.rollcall.spring.internal.call;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Captures a RestClient or RestTemplate request after all interceptors have run, so that the request can be retried.
 * This class is not thread-safe.
 */
public final class CollectingRequest extends AbstractClientHttpRequest implements StreamingHttpOutputMessage {
    private final URI url;
    private final HttpMethod method;
    private final Handler handler;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream(0);
    private @Nullable Body body;

    /** Executes the complete request. */
    public interface Handler {
        ClientHttpResponse execute(HttpRequest request, RequestContent content) throws IOException;
    }

    public CollectingRequest(URI url, HttpMethod method, Handler handler) {
        this.url = url;
        this.method = method;
        this.handler = handler;
    }

    @Override
    public URI getURI() {
        return url;
    }

    @Override
    public HttpMethod getMethod() {
        return method;
    }

    @Override
    public void setBody(Body body) {
        this.body = body;
    }

    @Override
    protected OutputStream getBodyInternal(HttpHeaders headers) {
        return written;
    }

    @Override
    protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
        RequestContent content =
                body == null ? RequestContent.of(written.toByteArray()) : RequestContent.of(body, headers);
        return content.execute(handler, this);
    }
}
