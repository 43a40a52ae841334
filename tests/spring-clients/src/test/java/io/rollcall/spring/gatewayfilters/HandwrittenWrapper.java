package io.rollcall.spring.gatewayfilters;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.ByteArrayInputStream;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * Replaces the body of each request except a GET. Like many handwritten wrappers, it returns new streams that share one
 * source, and that never say that they are finished.
 */
final class HandwrittenWrapper extends HttpServletRequestWrapper {
    private final ByteArrayInputStream body;

    HandwrittenWrapper(HttpServletRequest request) {
        super(request);
        body = new ByteArrayInputStream((request.getMethod().equals("GET") ? "" : "state=paid").getBytes(UTF_8));
    }

    @Override
    public Enumeration<String> getHeaderNames() {
        List<String> names = Collections.list(super.getHeaderNames());
        names.removeIf("Content-Length"::equalsIgnoreCase);
        return Collections.enumeration(names);
    }

    @Override
    public long getContentLengthLong() {
        return -1;
    }

    @Override
    public int getContentLength() {
        return -1;
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
        return name.equalsIgnoreCase("Content-Length") ? Collections.emptyEnumeration() : super.getHeaders(name);
    }

    @Override
    public ServletInputStream getInputStream() {
        return new ServletInputStream() {
            @Override
            public int read() {
                return body.read();
            }

            @Override
            public boolean isFinished() {
                return false;
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void setReadListener(ReadListener listener) {
                throw new UnsupportedOperationException();
            }
        };
    }
}
