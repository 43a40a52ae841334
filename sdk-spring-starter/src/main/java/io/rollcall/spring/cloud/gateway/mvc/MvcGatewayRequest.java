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
 * A request to the gateway: whether its body was read, and its balanced call. The body arrives only once, so it can be
 * sent until it is read. This object is an attribute of the request, and shared by the copies that Gateway's filters
 * create.
 *
 * <p><em>Concurrency:</em> used by one thread at a time; the fields are volatile.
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

    /** The object in the attributes of a request, or null if there is none. */
    static @Nullable MvcGatewayRequest of(Map<String, Object> attributes) {
        return attributes.get(ATTRIBUTE) instanceof MvcGatewayRequest request ? request : null;
    }

    /** The balanced call of the request that this thread serves, or null if it has none. */
    static @Nullable SpringCall currentCall() {
        Object served = RequestContextHolder.currentRequestAttributes().getAttribute(ATTRIBUTE, SCOPE_REQUEST);
        return served instanceof MvcGatewayRequest request ? request.call : null;
    }

    /** A body that notices when it is read. */
    @Override
    public ServletInputStream getInputStream() throws IOException {
        if (body == null) {
            body = new TrackedStream(super.getInputStream());
        }
        return body;
    }

    /** Whether the request can be sent again. An empty body is always at its end. */
    boolean isReplayable() {
        return !read;
    }

    /** Returns whether the client asked for the body, which is not empty, but has not read it. */
    boolean hasUnreadBody() {
        ServletInputStream known = body;
        return known != null && !read && !known.isFinished();
    }

    /** It will be sent by {@code prepared}. A filter may prepare another one: the last counts. */
    void call(SpringCall prepared) {
        call = prepared;
    }

    /** Its balanced call, or null if it has none. */
    @Nullable
    SpringCall call() {
        return call;
    }

    /** {@code next} is the newest attempt of its call. */
    void begun(SpringAttempt next) {
        end();
        attempt = next;
    }

    /** The response was written, or there will be none. */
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
