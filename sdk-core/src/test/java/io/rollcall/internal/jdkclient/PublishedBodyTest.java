package io.rollcall.internal.jdkclient;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.nio.channels.ReadPendingException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import okio.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedBodyTest {
    private static final int BUFFERS = 40;

    @ParameterizedTest(name = "buffers of {0} bytes")
    @CsvSource({"8000, 1, 5", "20000, 40, 42"})
    void batchesOnlySmallBuffersAndKeepsTheirBytes(int bufferSize, int minTasks, int maxTasks) throws IOException {
        byte[] content = new byte[BUFFERS * bufferSize];
        new Random(1).nextBytes(content);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .POST(BodyPublishers.fromPublisher(subscriber -> subscriber.onSubscribe(
                        new RefillingSubscription(subscriber, ByteBuffer.wrap(content), new byte[bufferSize]))))
                .build();
        AtomicInteger tasks = new AtomicInteger();
        Executor executor = task -> {
            tasks.incrementAndGet();
            task.run();
        };
        Buffer sink = new Buffer();

        requireNonNull(PublishedBody.of(request, executor)).writeTo(sink);

        assertThat(sink.readByteArray()).isEqualTo(content);
        assertThat(tasks).hasValueBetween(minTasks, maxTasks);
    }

    @Test
    void waitsForBufferOfAsynchronousPublisherBeforeRequestingNext() throws IOException {
        byte[] content = new byte[BUFFERS];
        new Random(1).nextBytes(content);
        Queue<Runnable> reads = new ArrayDeque<>();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .POST(BodyPublishers.fromPublisher(subscriber -> subscriber.onSubscribe(new DeferredSubscription(
                        new RefillingSubscription(subscriber, ByteBuffer.wrap(content), new byte[1]), reads))))
                .build();
        Executor executor = task -> {
            task.run();
            while (!reads.isEmpty()) {
                reads.remove().run();
            }
        };
        Buffer sink = new Buffer();

        requireNonNull(PublishedBody.of(request, executor)).writeTo(sink);

        assertThat(sink.readByteArray()).isEqualTo(content);
    }

    /** Responds to a request later. Like an asynchronous socket, it allows only one pending read. */
    private record DeferredSubscription(Flow.Subscription source, Queue<Runnable> reads) implements Flow.Subscription {
        @Override
        public void request(long count) {
            if (!reads.isEmpty()) {
                throw new ReadPendingException();
            }
            reads.add(() -> source.request(count));
        }

        @Override
        public void cancel() {}
    }

    /** Publishes the same array again and again, and ignores the requested count. */
    private record RefillingSubscription(
            Flow.Subscriber<? super ByteBuffer> subscriber, ByteBuffer content, byte[] chunk)
            implements Flow.Subscription {
        @Override
        public void request(long count) {
            if (content.hasRemaining()) {
                content.get(chunk);
                subscriber.onNext(ByteBuffer.wrap(chunk));
            } else {
                subscriber.onComplete();
            }
        }

        @Override
        public void cancel() {}
    }
}
