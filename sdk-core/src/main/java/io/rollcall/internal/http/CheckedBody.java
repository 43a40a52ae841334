package io.rollcall.internal.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import okhttp3.Call;
import okhttp3.FormBody;
import okhttp3.MediaType;
import okhttp3.MultipartBody;
import okhttp3.Request;
import okhttp3.RequestBody;
import okio.Buffer;
import okio.BufferedSink;
import okio.ForwardingSink;
import okio.Okio;
import okio.Sink;
import org.jspecify.annotations.Nullable;

/**
 * A body of the caller's own class. It may read from a stream, and nothing says so: {@link RequestBody#isOneShot()} is
 * false by default. Once it was written, {@link #isOneShot()} writes it to nowhere, and it must give the same bytes. So
 * whoever wants to send it again still has the response that the caller gets otherwise.
 *
 * <p>If the first writing broke off, the second must begin alike and have the length that was declared. Without a
 * length it is never sent again: the rest of a file of zeros looks like its beginning.
 *
 * <p><em>Concurrency:</em> one thread at a time writes it, since only {@linkplain #isCertain certain} bodies are
 * hedged.
 */
final class CheckedBody extends RequestBody {
    private static final String OKHTTPS_OWN = RequestBody.Companion.getClass().getName();

    private static final String OTHER = "The request's body gave other bytes when it was written again.";

    private final RequestBody body;
    private final Call call;
    private volatile @Nullable Written first;

    /**
     * The first writing.
     *
     * @param length of the whole body, or -1 if that is unknown
     * @param count how many bytes were written, with this {@code checksum}
     */
    private record Written(long length, long count, long checksum) {}

    private CheckedBody(RequestBody body, Call call) {
        this.body = body;
        this.call = call;
    }

    /** The {@code request} of {@code call}, with its body checked if that is needed. */
    static Request in(Request request, Call call) {
        RequestBody body = request.body();
        return body == null || isCertain(body) || !HttpRequestContext.canBeWrittenAgain(request)
                ? request
                : request.newBuilder()
                        .method(request.method(), new CheckedBody(body, call))
                        .build();
    }

    /** Whether {@code body} certainly gives the same bytes each time: there is none, or it is one of OkHttp's own. */
    static boolean isCertain(@Nullable RequestBody body) {
        return body == null
                || body instanceof FormBody
                || (body instanceof MultipartBody all && all.parts().stream().allMatch(part -> isCertain(part.body())))
                || (body.getClass().getName().startsWith(OKHTTPS_OWN) && !body.isOneShot());
    }

    @Override
    public boolean isOneShot() {
        Written known = first;
        if (known == null || known.length < 0) {
            return known != null;
        }
        try {
            writeTo(Okio.buffer(Okio.blackhole()));
            return false;
        } catch (IOException | RuntimeException e) {
            return true; // Other bytes, or a stream that was closed.
        }
    }

    @Override
    public @Nullable MediaType contentType() {
        return body.contentType();
    }

    @Override
    public long contentLength() throws IOException {
        return first == null ? body.contentLength() : first.length;
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        Written known = first;
        long length = contentLength();
        Writing writing = new Writing(sink);
        try {
            BufferedSink buffer = Okio.buffer(writing);
            body.writeTo(buffer);
            buffer.close();
            length = writing.count;
        } finally {
            if (known == null) {
                first = writing.written(length);
            }
        }
        if (known != null && !known.equals(writing.written(length))) {
            throw new IOException(OTHER);
        }
    }

    /** Counts and sums up what it passes on. */
    private final class Writing extends ForwardingSink {
        private final CheckedOutputStream sum = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32C());
        private final @Nullable Written known = first;
        /** How many bytes are summed up. */
        private final long most = known == null ? Long.MAX_VALUE : known.count;

        private long count;
        private boolean broken;

        private Writing(Sink sink) {
            super(sink);
        }

        @Override
        public void write(Buffer source, long byteCount) throws IOException {
            // The bytes leave the source even if this fails: a body that ignores exceptions would offer them again.
            Buffer chunk = new Buffer();
            chunk.write(source, byteCount);
            chunk.copyTo(sum, 0, Math.max(0, Math.min(byteCount, most - count)));
            count += byteCount;
            boolean isWhole = count >= most;
            if (known != null
                    && (call.isCanceled() || (isWhole && sum.getChecksum().getValue() != known.checksum))) {
                throw new IOException(OTHER); // The rest may be large, or slow.
            }
            if (!broken) {
                broken = true; // A body that then closes what it writes to must not hide the reason by another failure.
                super.write(chunk, byteCount);
                broken = false;
            }
        }

        /** Some bodies close what they write to, but the request must not end before its body was checked. */
        @Override
        public void close() {}

        private Written written(long length) {
            return new Written(length, Math.min(count, most), sum.getChecksum().getValue());
        }
    }
}
