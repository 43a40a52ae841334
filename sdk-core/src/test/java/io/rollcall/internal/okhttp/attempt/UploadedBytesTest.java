package io.rollcall.internal.okhttp.attempt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.model.ServiceInstance;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.Call;
import okhttp3.FormBody;
import okhttp3.MediaType;
import okhttp3.MultipartBody;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import okio.GzipSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a retried upload either sends identical bytes or returns the first response. Each kind of body is tested
 * over HTTP/1.1 and HTTP/2.
 */
@Tag("extended")
class UploadedBytesTest {
    private static final byte[] CONTENT = new byte[100_000];

    static {
        new Random(7).nextBytes(CONTENT);
    }

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path folder;

    private final List<ByteString> storedBodies = new CopyOnWriteArrayList<>();
    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void tearDown() {
        users.close();
    }

    /** The reason why a request is retried. */
    enum ReplayCause {
        RETRY(503),
        REDIRECT(307),
        LOGIN(401),
        NEVER(200);

        private final int status;

        ReplayCause(int status) {
            this.status = status;
        }
    }

    enum Kind {
        BYTES(true) {
            @Override
            RequestBody body() {
                return RequestBody.create(CONTENT);
            }
        },
        FORM(true) {
            @Override
            RequestBody body() {
                return new FormBody.Builder().add("name", "value").build();
            }
        },
        FILE(true) {
            @Override
            RequestBody body() throws IOException {
                return RequestBody.create(file(), null);
            }
        },
        WRAPPED_BYTES(true) {
            @Override
            RequestBody body() {
                return customBody(-1, sink -> RequestBody.create(CONTENT).writeTo(sink));
            }
        },
        /** The file is opened for each write. */
        REOPENED_FILE(true) {
            @Override
            RequestBody body() throws IOException {
                File file = file();
                return customBody(file.length(), sink -> {
                    try (InputStream in = Files.newInputStream(file.toPath())) {
                        sink.writeAll(Okio.source(in));
                    }
                });
            }
        },
        COMPRESSED_BYTES(true) {
            @Override
            RequestBody body() {
                return gzip(RequestBody.create(CONTENT));
            }
        },
        STREAM(false) {
            @Override
            RequestBody body() {
                return stream(-1);
            }
        },
        STREAM_OF_KNOWN_LENGTH(false) {
            @Override
            RequestBody body() {
                return stream(CONTENT.length);
            }
        },
        /** The body's length is the remaining length of the stream. */
        STREAM_WITH_REMAINING_LENGTH(false) {
            @Override
            RequestBody body() {
                InputStream in = new ByteArrayInputStream(CONTENT);
                return new CustomBody(sink -> sink.writeAll(Okio.source(in))) {
                    @Override
                    public long contentLength() throws IOException {
                        return in.available();
                    }
                };
            }
        },
        CLOSED_STREAM(false) {
            @Override
            RequestBody body() {
                BufferedSource source = Okio.buffer(Okio.source(new ByteArrayInputStream(CONTENT)));
                return customBody(-1, sink -> {
                    try (source) {
                        sink.writeAll(source);
                    }
                });
            }
        },
        COMPRESSED_STREAM(false) {
            @Override
            RequestBody body() {
                return gzip(stream(-1));
            }
        },
        STREAM_IN_MULTIPART(false) {
            @Override
            RequestBody body() {
                return new MultipartBody.Builder("-")
                        .addFormDataPart("name", "value")
                        .addFormDataPart("file", "file", stream(-1))
                        .build();
            }
        },
        /** A second write would produce the next piece, which has the same length. */
        PIECE_OF_A_STREAM(false) {
            @Override
            RequestBody body() {
                Buffer source = new Buffer().write(CONTENT);
                return customBody(CONTENT.length / 4, sink -> sink.write(source, CONTENT.length / 4));
            }
        },
        GROWING_FILE(false) {
            @Override
            RequestBody body() throws IOException {
                File file = file();
                return customBody(-1, sink -> {
                    sink.writeAll(Okio.source(file));
                    Files.write(file.toPath(), CONTENT, StandardOpenOption.APPEND);
                });
            }
        };

        private final boolean replayable;

        Kind(boolean replayable) {
            this.replayable = replayable;
        }

        abstract RequestBody body() throws IOException;

        ByteString content() throws IOException {
            Buffer content = new Buffer();
            body().writeTo(content);
            return content.readByteString();
        }
    }

    @ParameterizedTest(name = "{0}, {1}, {2}")
    @MethodSource("cases")
    void replaysIdenticalBytesOrReturnsFirstResponse(Kind kind, ReplayCause cause, Protocol protocol)
            throws IOException {
        start(protocol, cause);
        OkHttpClient client = client(protocol);
        ByteString content = kind.content();

        try (Response response =
                client.newCall(TestedService.request().put(kind.body()).build()).execute()) {
            assertThat(response.code()).isEqualTo(kind.replayable ? 200 : cause.status);
        }

        assertThat(storedBodies).isEqualTo(kind.replayable ? List.of(content) : List.of());
        assertThat(users.inFlight()).isZero();
    }

    static Stream<Arguments> cases() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(ReplayCause.RETRY, ReplayCause.REDIRECT, ReplayCause.LOGIN)
                        .flatMap(cause -> Stream.of(Protocol.HTTP_1_1, Protocol.H2_PRIOR_KNOWLEDGE)
                                .map(protocol -> Arguments.of(kind, cause, protocol))));
    }

    @ParameterizedTest(name = "known length: {0}, a stream: {1}")
    @CsvSource({"true, false, true", "false, false, false", "true, true, false", "false, true, false"})
    void replaysInterruptedBodyOnlyIfSafe(boolean hasLength, boolean stream, boolean arrives) throws IOException {
        byte[] zeros = new byte[100_000];
        InputStream source = new ByteArrayInputStream(zeros);
        CountDownLatch connectionReset = new CountDownLatch(1);
        try (ServerSocket resettingServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TestedService.NEW_THREAD.execute(() -> resetConnection(resettingServer, connectionReset));
            users.addInstance(ServiceInstance.named("users")
                    .host("127.0.0.1")
                    .port(resettingServer.getLocalPort())
                    .build());
            start(Protocol.HTTP_1_1, ReplayCause.NEVER);
            RequestBody body = customBody(hasLength ? zeros.length : -1, sink -> {
                InputStream in = stream ? source : new ByteArrayInputStream(zeros);
                sink.write(in.readNBytes(zeros.length / 2)).flush();
                await(connectionReset);
                sink.write(in.readAllBytes()).flush();
            });
            Request upload = TestedService.request().put(body).build();

            if (arrives) {
                users.call(upload).close();
            } else {
                assertThatThrownBy(() -> users.call(upload)).isInstanceOf(IOException.class);
            }
        }
        assertThat(storedBodies).isEqualTo(arrives ? List.of(ByteString.of(zeros)) : List.of());
    }

    @Test
    void stopsReadingStreamThatCannotBeReplayed() throws IOException {
        long length = 1L << 30;
        Random content = new Random(7);
        AtomicLong readCount = new AtomicLong();
        RequestBody stream = customBody(length, sink -> {
            for (byte[] piece = new byte[8_192]; readCount.get() < length; readCount.addAndGet(piece.length)) {
                content.nextBytes(piece);
                sink.write(piece);
            }
        });
        try (ServerSocket resettingServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TestedService.NEW_THREAD.execute(() -> resetConnection(resettingServer, new CountDownLatch(1)));
            users.addInstance(ServiceInstance.named("users")
                    .host("127.0.0.1")
                    .port(resettingServer.getLocalPort())
                    .build());
            start(Protocol.HTTP_1_1, ReplayCause.NEVER);

            assertThatThrownBy(
                            () -> users.call(TestedService.request().put(stream).build()))
                    .isInstanceOf(IOException.class);
        }
        assertThat(readCount.get()).isLessThan(length / 2);
    }

    @Test
    void stopsReadingBodyAfterCancellation() throws IOException {
        AtomicInteger readCount = new AtomicInteger();
        AtomicReference<Call> call = new AtomicReference<>();
        start(Protocol.HTTP_1_1, ReplayCause.RETRY);
        RequestBody body = customBody(-1, sink -> {
            for (int piece = 0; piece < 100; piece++) {
                if (readCount.getAndIncrement() == 100) {
                    requireNonNull(call.get()).cancel();
                }
                sink.write(CONTENT);
            }
        });
        call.set(users.client().newCall(TestedService.request().put(body).build()));

        assertThatThrownBy(() -> requireNonNull(call.get()).execute()).isInstanceOf(IOException.class);
        assertThat(readCount.get()).isLessThan(110);
    }

    /** Closes the first connection after part of the request has arrived. */
    private static void resetConnection(ServerSocket server, CountDownLatch connectionReset) {
        try (Socket socket = server.accept()) {
            socket.getInputStream().readNBytes(1_000);
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            connectionReset.countDown();
        }
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WRAPPED_BYTES", "STREAM"})
    void retries408OnlyIfBodyIsReplayable(Kind kind) throws IOException {
        MockWebServer server = users.start(new MockWebServer());
        server.enqueue(new MockResponse.Builder().build());
        server.enqueue(new MockResponse.Builder()
                .code(408)
                .addHeader("Connection", "close")
                .build());
        server.enqueue(new MockResponse.Builder().build());
        users.fetchBody(TestedService.request().build());

        try (Response response =
                users.call(TestedService.request().put(kind.body()).build())) {
            assertThat(response.code()).isEqualTo(kind.replayable ? 200 : 408);
        }
        assertThat(server.getRequestCount()).isEqualTo(kind.replayable ? 3 : 2);
    }

    private void start(Protocol protocol, ReplayCause cause) throws IOException {
        AtomicInteger requestCount = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            MockWebServer server = new MockWebServer();
            server.setProtocols(List.of(protocol));
            server.setDispatcher(new Dispatcher() {
                @Override
                public MockResponse dispatch(RecordedRequest request) {
                    if (requestCount.getAndIncrement() == 0 && cause != ReplayCause.NEVER) {
                        return new MockResponse.Builder()
                                .code(cause.status)
                                .addHeader("Location", "/elsewhere")
                                .build();
                    }
                    storedBodies.add(request.getBody() == null ? ByteString.EMPTY : request.getBody());
                    return new MockResponse.Builder().build();
                }
            });
            users.start(server);
        }
    }

    private OkHttpClient client(Protocol protocol) {
        return users.clients.newBalancedClient(new OkHttpClient.Builder()
                .protocols(List.of(protocol))
                .authenticator((route, response) -> response.request()
                        .newBuilder()
                        .header("Authorization", "known")
                        .build())
                .build());
    }

    private interface Writer {
        void writeTo(BufferedSink sink) throws IOException;
    }

    /** A typical custom request body. */
    private static class CustomBody extends RequestBody {
        private final Writer writer;

        CustomBody(Writer writer) {
            this.writer = writer;
        }

        @Override
        public @Nullable MediaType contentType() {
            return null;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            writer.writeTo(sink);
        }
    }

    private static RequestBody customBody(long length, Writer writer) {
        return new CustomBody(writer) {
            @Override
            public long contentLength() {
                return length;
            }
        };
    }

    private static RequestBody stream(long length) {
        InputStream in = new ByteArrayInputStream(CONTENT);
        return customBody(length, sink -> sink.writeAll(Okio.source(in)));
    }

    /** Compresses the body as in OkHttp's gzip recipe, which closes the sink at the end. */
    private static RequestBody gzip(RequestBody body) {
        return customBody(-1, sink -> {
            try (BufferedSink gzipSink = Okio.buffer(new GzipSink(sink))) {
                body.writeTo(gzipSink);
            }
        });
    }

    private static File file() throws IOException {
        return Files.write(Files.createTempFile(folder, "upload", ""), CONTENT).toFile();
    }
}
