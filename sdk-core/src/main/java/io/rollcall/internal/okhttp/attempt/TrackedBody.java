package io.rollcall.internal.okhttp.attempt;

import io.rollcall.internal.call.shared.OpenResponses;
import okhttp3.MediaType;
import okhttp3.ResponseBody;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * Records that the caller has asked for a response body, so that shutdown waits for the body. OkHttp's
 * {@code responseBodyStart} event is too late, because it comes only after the first byte has arrived.
 *
 * <p><em>Concurrency:</em> one thread at a time reads the body.
 */
final class TrackedBody extends ResponseBody {
    private final ResponseBody delegate;
    private final OpenResponses.Entry entry;

    TrackedBody(ResponseBody delegate, OpenResponses.Entry entry) {
        this.delegate = delegate;
        this.entry = entry;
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
        entry.markBeingRead();
        return delegate.source();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
