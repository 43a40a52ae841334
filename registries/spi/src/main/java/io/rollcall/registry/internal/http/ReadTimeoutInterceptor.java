package io.rollcall.registry.internal.http;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.support.ReadTimeout;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;

/**
 * Applies a {@link ReadTimeout} to HTTP calls, and reports their outcomes to it. Watches opt out with
 * {@link HttpClients#withFixedReadTimeout}. This class is thread-safe.
 */
record ReadTimeoutInterceptor(ReadTimeout timeout, BackendContext context) implements Interceptor {
    @Override
    public Response intercept(Chain chain) throws IOException {
        Response response;
        try {
            response = chain.withReadTimeout((int) timeout.current().toMillis(), TimeUnit.MILLISECONDS)
                    .proceed(chain.request());
        } catch (IOException e) {
            recordException(chain.call(), e);
            throw e;
        }
        if (RegistryFailures.kindOf(response.code(), Kind.INVALID).isTransient()) {
            timeout.recordLatency(HttpClients.latencyOf(response));
            timeout.recordFailure();
            return response;
        }
        ResponseBody body = response.body();
        TimedBody source = new TimedBody(chain.call(), response);
        return response.newBuilder()
                .body(ResponseBody.create(Okio.buffer(source), body.contentType(), body.contentLength()))
                .build();
    }

    private void recordException(Call call, IOException e) {
        if (e instanceof SocketTimeoutException) {
            timeout.recordTimeout();
        } else if (!call.isCanceled()) {
            timeout.recordFailure();
        }
    }

    /** Reports the longest wait for data when it is closed. A slow server may send its headers long before the body. */
    private final class TimedBody extends ForwardingSource {
        private final Call call;
        private long longestWaitNanos;
        private boolean failed;

        TimedBody(Call call, Response response) {
            super(response.body().source());
            this.call = call;
            this.longestWaitNanos = HttpClients.latencyOf(response).toNanos();
        }

        @Override
        public long read(Buffer sink, long byteCount) throws IOException {
            long startNanos = context.clock().nanoTime();
            try {
                long bytesRead = super.read(sink, byteCount);
                longestWaitNanos = Math.max(longestWaitNanos, context.clock().nanoTime() - startNanos);
                return bytesRead;
            } catch (IOException e) {
                failed = true;
                recordException(call, e);
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            super.close();
            if (!failed) {
                timeout.recordResponse(Duration.ofNanos(longestWaitNanos));
            }
        }
    }
}
