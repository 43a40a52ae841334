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
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okio.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedBodyTest {
    private static final int BUFFERS = 40;
    private static final int LARGE_BUFFER_SIZE = 100_000;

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

    @Test
    void readsNothingAheadOfLargeBuffer() throws IOException {
        Random random = new Random(1);
        Buffer content = new Buffer();
        Buffer sink = new Buffer();
        List<Long> unsentBytes = new ArrayList<>();
        Iterator<byte[]> parts = Stream.generate(() -> {
                    unsentBytes.add(content.size() - sink.size());
                    byte[] part = new byte[random.nextBoolean() ? 10 : LARGE_BUFFER_SIZE];
                    random.nextBytes(part);
                    content.write(part);
                    return part;
                })
                .limit(BUFFERS)
                .iterator();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .POST(BodyPublishers.fromPublisher(
                        subscriber -> subscriber.onSubscribe(new IteratingSubscription(subscriber, parts))))
                .build();

        requireNonNull(PublishedBody.of(request, Runnable::run)).writeTo(sink);

        assertThat(sink).isEqualTo(content);
        assertThat(unsentBytes).hasSize(BUFFERS).allMatch(bytes -> bytes < LARGE_BUFFER_SIZE);
    }

    /** Publishes one part for each request. The JDK's publishers would split a large part. */
    private record IteratingSubscription(Flow.Subscriber<? super ByteBuffer> subscriber, Iterator<byte[]> parts)
            implements Flow.Subscription {
        @Override
        public void request(long count) {
            if (parts.hasNext()) {
                subscriber.onNext(ByteBuffer.wrap(parts.next()));
            } else {
                subscriber.onComplete();
            }
        }

        @Override
        public void cancel() {}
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
