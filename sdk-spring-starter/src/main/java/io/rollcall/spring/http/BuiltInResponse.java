package io.rollcall.spring.http;

import io.rollcall.internal.jdkclient.JdkResponseInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    private final int status;
    private final HttpHeaders headers;
    private final String encoding;
    private final RawBody raw;
    private volatile @Nullable InputStream decoded;

    BuiltInResponse(Call call, Response response) {
        Map<String, List<String>> received = JdkResponseInfo.headerMap(response);
        this.status = response.code();
        this.encoding = received.getOrDefault(HttpHeaders.CONTENT_ENCODING, List.of(""))
                .get(0)
                .toLowerCase(Locale.ROOT);
        if (ENCODINGS.contains(encoding)) {
            received.remove(HttpHeaders.CONTENT_ENCODING);
            received.remove(HttpHeaders.CONTENT_LENGTH);
        }
        HttpHeaders all = new HttpHeaders();
        received.forEach(all::addAll);
        this.headers = HttpHeaders.readOnlyHttpHeaders(all);
        this.raw = new RawBody(call, response.body().source());
    }

    @Override
    public HttpStatusCode getStatusCode() {
        return HttpStatusCode.valueOf(status);
    }

    /** Returns the standard reason phrase, because HTTP/2 and Tomcat send none. */
    @Override
    public String getStatusText() {
        return getStatusCode() instanceof HttpStatus known ? known.getReasonPhrase() : "";
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    @Override
    public InputStream getBody() throws IOException {
        if (!ENCODINGS.contains(encoding)) {
            return raw;
        }
        InputStream body = decoded;
        if (body == null) {
            body = decode();
            decoded = body;
        }
        return body;
    }

    private InputStream decode() throws IOException {
        PushbackInputStream body = new PushbackInputStream(raw);
        int first = body.read();
        if (first < 0) {
            return body;
        }
        body.unread(first);
        return encoding.equals("gzip") ? new GZIPInputStream(body) : new InflaterInputStream(body);
    }

    /** Reads the rest of the body unless the application has closed it, so that the server can finish its response. */
    @Override
    public void close() {
        InputStream inflater = decoded;
        try (raw;
                inflater) {
            raw.drain();
        } catch (IOException e) {
            // The application does not need the rest of the body.
        }
    }

    /** The body as it was received. OkHttp's own stream must not be closed while another thread is reading it. */
    private static final class RawBody extends InputStream {
        private final Call call;
        private final BufferedSource source;
        private final ReentrantLock reading = new ReentrantLock();

        RawBody(Call call, BufferedSource source) {
            this.call = call;
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            reading.lock();
            try {
                return open().exhausted() ? -1 : source.readByte() & 0xff;
            } finally {
                reading.unlock();
            }
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            reading.lock();
            try {
                return length == 0 ? 0 : open().read(bytes, offset, length);
            } finally {
                reading.unlock();
            }
        }

        @Override
        public int available() {
            return (int) source.getBuffer().size();
        }

        void drain() throws IOException {
            if (reading.tryLock()) {
                try {
                    if (source.isOpen()) {
                        source.readAll(Okio.blackhole());
                    }
                } finally {
                    reading.unlock();
                }
            }
        }

        private BufferedSource open() throws IOException {
            if (!source.isOpen()) {
                throw new IOException("closed");
            }
            return source;
        }

        @Override
        public void close() throws IOException {
            if (!reading.tryLock()) {
                call.cancel();
                reading.lock();
            }
            try {
                source.close();
            } finally {
                reading.unlock();
            }
        }
    }
}
