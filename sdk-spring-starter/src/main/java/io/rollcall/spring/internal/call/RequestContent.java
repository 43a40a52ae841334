package io.rollcall.spring.internal.call;

import io.rollcall.internal.call.BodyRecorder;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.StreamingHttpOutputMessage.Body;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;

/**
 * The body of a blocking request. A body of up to {@link BodyRecorder#MAX_BYTES} bytes is buffered in memory for
 * retries. A larger body is streamed, and can be replayed only if its source is repeatable, such as a file.
 *
 * <p><em>Concurrency:</em> attempts run sequentially, but the HTTP library may write the body on another thread.
 */
public final class RequestContent {
    private final byte @Nullable [] bytes;
    private final Body body;
    private final BodyRecorder recorder = new BodyRecorder();
    private volatile boolean consumed;

    private RequestContent(byte @Nullable [] bytes, Body body) {
        this.bytes = bytes;
        this.body = body;
    }

    static RequestContent of(byte[] bytes) {
        return new RequestContent(bytes, out -> out.write(bytes));
    }

    /**
     * Wraps a streaming body. If the body is small, this method copies it into a buffer immediately. A body of unknown
     * length may turn out too large for the buffer, and must then be written a second time. Such a body is therefore
     * buffered only if its source is repeatable.
     */
    static RequestContent of(Body body, HttpHeaders headers) throws IOException {
        long length = headers.getContentLength();
        if (length > BodyRecorder.MAX_BYTES || (length < 0 && !body.repeatable())) {
            return new RequestContent(null, body);
        }
        BoundedBuffer buffer = new BoundedBuffer();
        try {
            body.writeTo(buffer);
        } catch (IOException | RuntimeException e) { // A message converter may wrap the buffer's overflow exception.
            if (!buffer.overflowed || !body.repeatable()) {
                throw e;
            }
        }
        return buffer.overflowed ? new RequestContent(null, body) : of(buffer.bytes.toByteArray());
    }

    /** Returns the buffered body, or an empty array if the body is streamed. */
    public byte[] bytes() {
        return bytes == null ? new byte[0] : bytes;
    }

    public boolean isReplayable() {
        return isRepeatable() || !consumed || recorder.isRecorded();
    }

    private boolean isRepeatable() {
        return bytes != null || body.repeatable();
    }

    /** Sends {@code request} with this body through {@code library}. */
    public ClientHttpResponse send(ClientHttpRequestFactory library, HttpRequest request) throws IOException {
        return send(library, request, state -> {});
    }

    /** Sends {@code request} with this body through {@code library}, within the timeout of {@code attempt}. */
    public ClientHttpResponse send(ClientHttpRequestFactory library, HttpRequest request, SpringAttempt attempt)
            throws IOException {
        try {
            return AttemptInterrupter.send(attempt, () -> send(library, request, attempt::body));
        } finally {
            if (!isReplayable()) {
                // Even if the library only buffered the body, a retry would send only the unread rest of it.
                attempt.body(SpringAttempt.Body.WRITTEN);
            }
        }
    }

    private ClientHttpResponse send(
            ClientHttpRequestFactory library, HttpRequest request, Consumer<SpringAttempt.Body> progress)
            throws IOException {
        ClientHttpRequest sent = library.createRequest(request.getURI(), request.getMethod());
        request.getHeaders().forEach(sent.getHeaders()::addAll);
        sent.getAttributes().putAll(request.getAttributes());
        if (bytes != null && bytes.length == 0) {
            return sent.execute();
        }
        if (bytes != null) {
            sent.getHeaders().setContentLength(bytes.length);
        }
        if (sent instanceof StreamingHttpOutputMessage streaming) {
            progress.accept(SpringAttempt.Body.UNTOUCHED);
            streaming.setBody(new TrackedBody(progress));
        } else {
            write(sent.getBody());
        }
        return sent.execute();
    }

    private void write(OutputStream out) throws IOException {
        consumed = true;
        if (isRepeatable()) {
            body.writeTo(out);
        } else {
            recorder.write(body::writeTo, out);
        }
    }

    /** Reports whether the HTTP library has started to write the body. */
    private final class TrackedBody implements Body {
        private final Consumer<SpringAttempt.Body> progress;

        TrackedBody(Consumer<SpringAttempt.Body> progress) {
            this.progress = progress;
        }

        @Override
        public boolean repeatable() {
            return isRepeatable();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            // Jetty asks for the body before it connects, so this call does not prove that a connection exists. Report
            // the body as written only after a flush has succeeded.
            progress.accept(SpringAttempt.Body.UNKNOWN);
            write(new FilterOutputStream(out) {
                private boolean delivered;

                @Override
                public void write(byte[] part, int offset, int length) throws IOException {
                    out.write(part, offset, length);
                    if (length > 0 && !delivered) {
                        out.flush();
                        delivered = true;
                        progress.accept(SpringAttempt.Body.WRITTEN);
                    }
                }
            });
        }
    }

    private static final class BoundedBuffer extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean overflowed;

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] part, int offset, int length) throws IOException {
            if (length > BodyRecorder.MAX_BYTES - bytes.size()) {
                overflowed = true;
                throw new IOException("The request's body is longer than its Content-Length.");
            }
            bytes.write(part, offset, length);
        }
    }
}
