package io.rollcall.spring.http;

import io.rollcall.internal.jdkclient.JdkResponseInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import okhttp3.Call;
import okhttp3.Response;
import okio.BufferedSource;
import okio.Okio;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * The response to a {@link BuiltInRequest}. It behaves like a response of Spring's default request factory.
 *
 * <p><em>Concurrency:</em> one thread reads the body. Any thread may close the body, which fails a blocked read.
 */
final class BuiltInResponse implements ClientHttpResponse {
    /** The encodings that are requested and decoded. */
    static final List<String> ENCODINGS = HttpSettings.decompressesResponses() ? List.of("gzip", "deflate") : List.of();

    /** If a controller passes these headers on, HTTP/2 clients reject its response. */
    private static final Set<String> CONNECTION_HEADERS = Set.of("connection", "keep-alive", "transfer-encoding");

    private static final Set<String> ENCODING_HEADERS = Set.of("content-encoding", "content-length");

    private final int status;
    private final HttpHeaders headers;
    private final String encoding;
    private final RawBody rawBody;
    private volatile @Nullable InputStream decodedBody;

    BuiltInResponse(Call call, Response response) {
        List<String> encodings = response.headers(HttpHeaders.CONTENT_ENCODING);
        this.status = response.code();
        this.encoding = encodings.isEmpty() ? "" : encodings.getFirst().toLowerCase(Locale.ROOT);
        boolean isDecoded = ENCODINGS.contains(encoding);
        HttpHeaders httpHeaders = new HttpHeaders();
        JdkResponseInfo.forEachHeader(response, (name, value) -> {
            if (!CONNECTION_HEADERS.contains(name) && !(isDecoded && ENCODING_HEADERS.contains(name))) {
                httpHeaders.add(name, value);
            }
        });
        this.headers = HttpHeaders.readOnlyHttpHeaders(httpHeaders);
        this.rawBody = new RawBody(call, response.body().source());
    }

    @Override
    public HttpStatusCode getStatusCode() {
        return HttpStatusCode.valueOf(status);
    }

    /** Returns the standard reason phrase, because HTTP/2 and Tomcat send none. */
    @Override
    public String getStatusText() {
        return getStatusCode() instanceof HttpStatus httpStatus ? httpStatus.getReasonPhrase() : "";
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    @Override
    public InputStream getBody() throws IOException {
        if (!ENCODINGS.contains(encoding)) {
            return rawBody;
        }
        InputStream body = decodedBody;
        if (body == null) {
            body = decode();
            decodedBody = body;
        }
        return body;
    }

    private InputStream decode() throws IOException {
        PushbackInputStream body = new PushbackInputStream(rawBody);
        int firstByte = body.read();
        if (firstByte < 0) {
            return body;
        }
        body.unread(firstByte);
        return encoding.equals("gzip") ? new GZIPInputStream(body) : new InflaterInputStream(body);
    }

    /** Reads the rest of the body unless the application has closed it, so that the server can finish its response. */
    @Override
    public void close() {
        InputStream inflater = decodedBody;
        try (rawBody;
                inflater) {
            rawBody.drain();
        } catch (IOException e) {
            // The application does not need the rest of the body.
        }
    }

    /** The body as it was received. OkHttp's own stream must not be closed while another thread is reading it. */
    private static final class RawBody extends InputStream {
        private final Call call;
        private final BufferedSource source;
        private final ReentrantLock readLock = new ReentrantLock();

        RawBody(Call call, BufferedSource source) {
            this.call = call;
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            readLock.lock();
            try {
                return requireOpenSource().exhausted() ? -1 : source.readByte() & 0xff;
            } finally {
                readLock.unlock();
            }
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            readLock.lock();
            try {
                return length == 0 ? 0 : requireOpenSource().read(bytes, offset, length);
            } finally {
                readLock.unlock();
            }
        }

        @Override
        public int available() {
            return (int) source.getBuffer().size();
        }

        void drain() throws IOException {
            if (readLock.tryLock()) {
                try {
                    if (source.isOpen()) {
                        source.readAll(Okio.blackhole());
                    }
                } finally {
                    readLock.unlock();
                }
            }
        }

        private BufferedSource requireOpenSource() throws IOException {
            if (!source.isOpen()) {
                throw new IOException("closed");
            }
            return source;
        }

        @Override
        public void close() throws IOException {
            if (!readLock.tryLock()) {
                call.cancel();
                readLock.lock();
            }
            try {
                source.close();
            } finally {
                readLock.unlock();
            }
        }
    }
}
