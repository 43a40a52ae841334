package io.rollcall.spring.cloud.gateway.mvc;

import static org.springframework.web.context.request.RequestAttributes.SCOPE_REQUEST;

import io.rollcall.spring.internal.call.SpringAttempt;
import io.rollcall.spring.internal.call.SpringCall;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Wraps a gateway request to track its body and its load-balanced call. The body can only be read once, so the request
 * can be retried only while the body is unread. The wrapper is stored as a request attribute, so it remains available
 * when Gateway's filters copy the request.
 *
 * <p><em>Concurrency:</em> only one thread uses the wrapper at a time. The fields are volatile.
 */
final class MvcGatewayRequest extends HttpServletRequestWrapper {
    private static final String ATTRIBUTE = MvcGatewayRequest.class.getName();

    private volatile boolean read;
    private volatile @Nullable ServletInputStream body;
    private volatile @Nullable SpringCall call;
    private volatile @Nullable SpringAttempt attempt;

    MvcGatewayRequest(HttpServletRequest request) {
        super(request);
        request.setAttribute(ATTRIBUTE, this);
    }

    /** Returns the wrapper from the request attributes, or null if there is none. */
    static @Nullable MvcGatewayRequest of(Map<String, Object> attributes) {
        return attributes.get(ATTRIBUTE) instanceof MvcGatewayRequest request ? request : null;
    }

    /** Returns the load-balanced call of the current thread's request, or null if the request has no call. */
    static @Nullable SpringCall currentCall() {
        Object served = RequestContextHolder.currentRequestAttributes().getAttribute(ATTRIBUTE, SCOPE_REQUEST);
        return served instanceof MvcGatewayRequest request ? request.call : null;
    }

    /** Returns a stream that records whether the body has been read. */
    @Override
    public ServletInputStream getInputStream() throws IOException {
        if (body == null) {
            body = new TrackedStream(super.getInputStream());
        }
        return body;
    }

    /** Returns whether the request can be retried, which is true until the first byte of the body is read. */
    boolean isReplayable() {
        return !read;
    }

    /** Returns whether the HTTP client has opened a non-empty body without reading from it. */
    boolean hasUnreadBody() {
        ServletInputStream known = body;
        return known != null && !read && !known.isFinished();
    }

    /** Sets the call that will send this request. If several filters prepare a call, the last call is used. */
    void call(SpringCall prepared) {
        call = prepared;
    }

    /** Returns the load-balanced call, or null if the request has no call. */
    @Nullable
    SpringCall call() {
        return call;
    }

    /** Records the latest attempt and closes the previous attempt. */
    void begun(SpringAttempt next) {
        end();
        attempt = next;
    }

    /** Closes the current attempt after the response has been written or the request has failed. */
    void end() {
        if (attempt != null) {
            attempt.close();
        }
    }

    private final class TrackedStream extends ServletInputStream {
        private final ServletInputStream body;

        private TrackedStream(ServletInputStream body) {
            this.body = body;
        }

        @Override
        public int read() throws IOException {
            int next = body.read();
            read |= next >= 0;
            return next;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = body.read(bytes, offset, length);
            read |= count > 0;
            return count;
        }

        @Override
        public int available() throws IOException {
            return body.available();
        }

        @Override
        public boolean isFinished() {
            return body.isFinished();
        }

        @Override
        public boolean isReady() {
            return body.isReady();
        }

        @Override
        public void setReadListener(ReadListener listener) {
            read = true;
            body.setReadListener(listener);
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
