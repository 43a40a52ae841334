package io.rollcall.spring.invariants;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.springframework.core.io.AbstractResource;
import org.springframework.core.io.Resource;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import reactor.core.publisher.Flux;

/** The body of one request. Counts how often a client runs the application's code that produces it. Thread-safe. */
final class Payload {
    private static final int CHUNK_BYTES = 4_096;
    private static final byte[] LETTERS =
            "abcdefghijklmnopqrstuvw".repeat(50_000).getBytes(StandardCharsets.US_ASCII);

    /** Requests share their content, because the stress test keeps thousands of them. */
    private static final Map<Integer, byte[]> CONTENTS = new ConcurrentHashMap<>();

    /** How the application produces the body. Each client uses its closest equivalent. */
    enum Kind {
        NONE,
        BYTES,
        /** Has a known length, and can be opened again. */
        FILE,
        /** Has an unknown length, and can be read only once. */
        STREAM,
        /** Can be iterated only once. Spring's clients write the elements as a JSON array of the same size. */
        ITERATOR,
        MULTIPART,
        /** Is pushed by a reactive publisher or a callback. */
        PUBLISHER
    }

    private final Kind kind;
    private final byte[] bytes;
    private final InputStream stream;
    private final Iterator<byte[]> chunks;
    private final AtomicInteger runs = new AtomicInteger();

    Payload(Kind kind, int size) {
        this.kind = kind;
        this.bytes = content(size);
        this.stream = new ByteArrayInputStream(bytes);
        this.chunks = newChunks();
    }

    /** Returns letters whose period is prime, so that a lost or repeated buffer changes the checksum. */
    static byte[] content(int size) {
        return CONTENTS.computeIfAbsent(size, length -> Arrays.copyOf(LETTERS, length));
    }

    Kind kind() {
        return kind;
    }

    int runs() {
        return runs.get();
    }

    byte[] bytes() {
        return bytes;
    }

    /** Returns the stream of a {@code STREAM}, or a new stream for any other kind. */
    InputStream open() {
        runs.incrementAndGet();
        return kind == Kind.STREAM ? stream : new ByteArrayInputStream(bytes);
    }

    void writeTo(OutputStream out) throws IOException {
        open().transferTo(out);
    }

    Iterable<byte[]> chunks() {
        return () -> {
            runs.incrementAndGet();
            return chunks;
        };
    }

    /** Returns strings whose JSON array is as large as the content, if the content's size allows that. */
    Iterable<String> records() {
        return () -> {
            runs.incrementAndGet();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return chunks.hasNext();
                }

                @Override
                public String next() {
                    byte[] chunk = chunks.next();
                    int punctuation = chunks.hasNext() ? 3 : 4;
                    return new String(chunk, 0, Math.max(0, chunk.length - punctuation), StandardCharsets.US_ASCII);
                }
            };
        };
    }

    Flux<ByteBuffer> publisher() {
        return Flux.fromIterable(this::newChunks)
                .map(ByteBuffer::wrap)
                .doOnSubscribe(subscription -> runs.incrementAndGet());
    }

    Resource file() {
        return new AbstractResource() {
            @Override
            public InputStream getInputStream() {
                return open();
            }

            @Override
            public long contentLength() {
                return bytes.length;
            }

            @Override
            public String getFilename() {
                return "report.txt";
            }

            @Override
            public String getDescription() {
                return "a file";
            }
        };
    }

    MultiValueMap<String, Object> parts() {
        MultiValueMap<String, Object> parts = new LinkedMultiValueMap<>();
        parts.add("title", "Grüße");
        parts.add("file", file());
        return parts;
    }

    /** Returns the chunks of the content. The last chunk includes the remainder. */
    private Iterator<byte[]> newChunks() {
        int count = bytes.length == 0 ? 0 : Math.max(1, bytes.length / CHUNK_BYTES);
        return IntStream.range(0, count)
                .mapToObj(i -> Arrays.copyOfRange(
                        bytes, i * CHUNK_BYTES, i == count - 1 ? bytes.length : (i + 1) * CHUNK_BYTES))
                .iterator();
    }

    @Override
    public String toString() {
        return kind == Kind.NONE ? "no body" : kind + " of " + bytes.length + " bytes";
    }
}
