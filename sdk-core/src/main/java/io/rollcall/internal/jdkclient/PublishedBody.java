package io.rollcall.internal.jdkclient;

import io.rollcall.internal.call.BodyRecorder;
import io.rollcall.internal.call.failure.OkHttpFailures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a JDK body publisher to an OkHttp request body. Each buffer is requested after the previous buffer is written.
 */
final class PublishedBody extends RequestBody {
    private static final Set<String> NEEDS_BODY = Set.of("POST", "PUT", "PATCH", "PROPPATCH", "REPORT");
    private static final RequestBody EMPTY = RequestBody.create(new byte[0]);

    private final BodyPublisher publisher;
    private final BodyRecorder recorder = new BodyRecorder();
    /**
     * Completes when the call is cancelled. A thread that is waiting for data from the publisher then stops waiting.
     */
    final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    private PublishedBody(BodyPublisher publisher) {
        this.publisher = publisher;
    }

    /**
     * Returns the body of {@code request}, or null if the request has no body. If the HTTP method requires a body, an
     * empty body is returned instead of null.
     */
    static @Nullable RequestBody of(HttpRequest request) {
        BodyPublisher publisher = request.bodyPublisher().orElse(null);
        if (publisher == null || publisher.contentLength() == 0) {
            return NEEDS_BODY.contains(request.method()) ? EMPTY : null;
        }
        return new PublishedBody(publisher);
    }

    /** Returns null, because the content type is already in the request headers. */
    @Override
    public @Nullable MediaType contentType() {
        return null;
    }

    @Override
    public long contentLength() {
        return Math.max(-1, publisher.contentLength());
    }

    /**
     * Returns true if the body has an unknown length and has not been recorded yet. Such a body may come from a stream
     * that can be read only once.
     */
    @Override
    public boolean isOneShot() {
        return publisher.contentLength() < 0 && !recorder.isRecorded();
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        if (publisher.contentLength() < 0) {
            recorder.write(this::publishTo, sink.outputStream());
        } else {
            publishTo(sink.outputStream());
        }
    }

    private void publishTo(OutputStream out) throws IOException {
        BodySubscriber<InputStream> read = BodySubscribers.ofInputStream();
        Pieces pieces = new Pieces(read);
        publisher.subscribe(pieces);
        try (InputStream body = read.getBody().toCompletableFuture().join()) {
            body.transferTo(out);
        } catch (IOException e) {
            Throwable failure = pieces.failure;
            if (failure == null) {
                throw e;
            }
            throw failure instanceof IOException own
                    ? own
                    : new IOException("The publisher of the request's body failed.", failure);
        }
    }

    /**
     * Wraps each buffer from the request's publisher in a list. The JDK subscriber that converts the buffers to an
     * InputStream accepts only lists of buffers.
     */
    private final class Pieces implements Flow.Subscriber<ByteBuffer> {
        private final BodySubscriber<?> to;
        private volatile @Nullable Throwable failure;

        Pieces(BodySubscriber<?> to) {
            this.to = to;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            to.onSubscribe(subscription);
            cancelled.thenRun(() -> {
                subscription.cancel();
                onError(OkHttpFailures.canceled());
            });
        }

        @Override
        public void onNext(ByteBuffer piece) {
            to.onNext(List.of(piece));
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
            to.onError(cause);
        }

        @Override
        public void onComplete() {
            to.onComplete();
        }
    }
}
