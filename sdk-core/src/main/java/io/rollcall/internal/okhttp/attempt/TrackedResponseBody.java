package io.rollcall.internal.okhttp.attempt;

import io.rollcall.internal.call.shared.OpenResponses;
import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.BufferedSource;
import okio.ForwardingSource;
import okio.Okio;
import org.jspecify.annotations.Nullable;

/**
 * Records that the caller has started to read a response body, so that shutdown waits for the body. OkHttp's
 * {@code responseBodyStart} event is too late, because it comes only after the first byte has arrived.
 *
 * <p><em>Concurrency:</em> one thread at a time reads the body.
 */
final class TrackedResponseBody extends ResponseBody {
    private final ResponseBody delegate;
    private final BufferedSource source;

    TrackedResponseBody(ResponseBody delegate, OpenResponses.Entry entry) {
        this.delegate = delegate;
        this.source = Okio.buffer(new ForwardingSource(delegate.source()) {
            @Override
            public long read(Buffer sink, long byteCount) throws IOException {
                entry.markBeingRead();
                return super.read(sink, byteCount);
            }
        });
    }

    @Override
    public @Nullable MediaType contentType() {
        return delegate.contentType();
    }

    @Override
    public long contentLength() {
        return delegate.contentLength();
    }

    @Override
    public BufferedSource source() {
        return source;
    }
}
