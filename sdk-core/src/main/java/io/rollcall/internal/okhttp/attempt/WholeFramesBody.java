package io.rollcall.internal.okhttp.attempt;

import io.rollcall.internal.okhttp.request.CheckedBody;
import io.rollcall.internal.okhttp.request.JdkRules;
import io.rollcall.internal.okhttp.socket.InstanceSocket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.Call;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okio.Buffer;
import okio.BufferedSink;
import okio.ForwardingSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an interrupted upload from garbling its HTTP/2 connection, which other calls share. Okio stops a write as soon
 * as its thread is interrupted, even within a frame. Large pieces of the body are therefore sent by another thread.
 *
 * <p>As with plain OkHttp, an interrupt during a form, multipart or one-shot upload of {@code httpClient()} can still
 * break the connection's other calls, which {@code Call.cancel()} does not.
 *
 * <p><em>Concurrency:</em> the caller's thread still produces the body, because that may need its thread-locals. It
 * waits while a piece is sent, and sends nothing more after an interrupt.
 */
final class WholeFramesBody extends RequestBody {
    /**
     * A frame is cut only if Okio holds 8 KiB of unsent data, which smaller pieces rarely add up to. Flushing them too
     * would split each small POST into two frames, and Tomcat then drops connections under load.
     */
    private static final int MAX_DIRECT_BYTES = 2 * 1024;

    /** Longer than an instance's socket tolerates the blocked write of a cancelled call. */
    private static final long STALL_NANOS = 2 * InstanceSocket.UNRESPONSIVE_TIMEOUT.toNanos();

    private final RequestBody body;
    private final Call call;
    private final Executor senders;

    private WholeFramesBody(RequestBody body, Call call, Executor senders) {
        this.body = body;
        this.call = call;
        this.senders = senders;
    }

    /** Wraps a large body, unless it has a class on which a network interceptor could rely. */
    static Request wrapIfNeeded(Request request, Call call, Executor senders) throws IOException {
        RequestBody body = request.body();
        return body == null || !(JdkRules.appliesTo(request) || CheckedBody.hasHiddenClass(body)) || isSmall(body)
                ? request
                : request.newBuilder()
                        .method(request.method(), new WholeFramesBody(body, call, senders))
                        .build();
    }

    private static boolean isSmall(RequestBody body) throws IOException {
        long length = body.contentLength();
        return length >= 0 && length <= MAX_DIRECT_BYTES;
    }

    @Override
    public @Nullable MediaType contentType() {
        return body.contentType();
    }

    @Override
    public long contentLength() throws IOException {
        return body.contentLength();
    }

    @Override
    public boolean isOneShot() {
        return body.isOneShot();
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        BufferedSink pieces = Okio.buffer(new PieceSink(sink));
        body.writeTo(pieces);
        if (pieces.isOpen()) {
            pieces.emit();
        }
    }

    private final class PieceSink extends ForwardingSink {
        private final BufferedSink sink;
        private boolean interrupted;

        PieceSink(BufferedSink sink) {
            super(sink);
            this.sink = sink;
        }

        @Override
        public void write(Buffer source, long byteCount) throws IOException {
            checkNotInterrupted();
            sink.getBuffer().write(source, byteCount);
            if (sink.getBuffer().size() > MAX_DIRECT_BYTES) {
                FutureTask<?> sending = new FutureTask<>(() -> {
                    sink.flush();
                    return sink;
                });
                senders.execute(sending);
                await(sending);
            }
        }

        @Override
        public void flush() throws IOException {
            checkNotInterrupted();
            sink.flush();
        }

        private void checkNotInterrupted() throws InterruptedIOException {
            if (interrupted || Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted");
            }
        }

        private void await(Future<?> sending) throws IOException {
            try {
                sending.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
            } catch (InterruptedException e) {
                interrupted = true;
                call.cancel();
                awaitEndOfFrame(sending);
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    private static void awaitEndOfFrame(Future<?> sending) {
        try {
            sending.get(STALL_NANOS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            sending.cancel(true); // If the connection is stalled, this closes the socket of a virtual thread.
        }
    }
}
