package io.rollcall.registry.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Contract tests in which the wrong server responds at the registry's address. Examples are a proxy without an
 * upstream, a login page and another application. A backend must never treat a response from such a server as an
 * instance list, not even as an empty list. A backend must also time out if no response arrives. Extend this class for
 * every backend that uses HTTP.
 *
 * @since 0.1
 */
public abstract class ForeignResponsesContract {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_BODY = 32 << 20;
    private static final String JSON = "application/json";
    private static final String HTML = "text/html; charset=utf-8";
    private static final String PAGE = "<!doctype html><title>Welcome</title><p>It works!";
    private static final ServiceView KNOWN_VIEW = ServiceView.builder("orders")
            .revision(1)
            .instances(List.of(
                    ServiceInstance.named("orders").host("10.0.0.1").port(80).build()))
            .build();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer proxy;
    private URI uri;
    private RegistryBackend backend;
    private volatile HttpHandler handler = exchange -> {};

    /** Creates the test suite. */
    protected ForeignResponsesContract() {}

    /** Returns the backend's registry URL, without TLS, for the {@code host:port} in {@code authority}. */
    protected abstract URI uri(String authority);

    /**
     * A canned HTTP response.
     *
     * @param length the value of the Content-Length header
     */
    private record CannedResponse(int status, String type, String body, int length) implements HttpHandler {
        static CannedResponse of(int status, String type, String body) {
            return new CannedResponse(status, type, body, body.getBytes(UTF_8).length);
        }

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            exchange.getResponseHeaders().set("Content-Type", type);
            if (status / 100 == 3) {
                exchange.getResponseHeaders().set("Location", "/login");
            }
            exchange.sendResponseHeaders(status, length == 0 ? -1 : length);
            if (length > 0) {
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }

        @Override
        public String toString() {
            return status + " " + type + " " + body + (length > body.length() ? " (cut off)" : "");
        }
    }

    private static Stream<CannedResponse> responses() {
        Stream<CannedResponse> okResponses = Stream.of(
                        "",
                        "{}",
                        "[]",
                        "null",
                        "true",
                        "0",
                        "\"OK\"",
                        "OK",
                        PAGE,
                        "[{}]",
                        "[null]",
                        "{\"status\":\"UP\"}",
                        "{\"code\":404,\"message\":\"no such route\",\"data\":null}",
                        "{\"data\":[]}",
                        "{\"items\":[]}",
                        "{\"metadata\":{},\"items\":[],\"total\":0}",
                        "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"metadata\":{},\"status\":\"Failure\",\"code\":404}",
                        "{\"instances\":[]}",
                        "{\"application\":null}",
                        "{\"applications\":null}",
                        "{\"services\":",
                        "{\"header\":{},\"responses\":[]}")
                .map(body -> CannedResponse.of(200, JSON, body));
        return Stream.concat(
                okResponses,
                Stream.of(
                        CannedResponse.of(200, HTML, PAGE),
                        new CannedResponse(200, JSON, "{\"items\":[", 1_000),
                        CannedResponse.of(204, JSON, ""),
                        CannedResponse.of(301, HTML, PAGE),
                        CannedResponse.of(302, HTML, ""),
                        CannedResponse.of(304, JSON, ""),
                        CannedResponse.of(307, HTML, ""),
                        CannedResponse.of(403, HTML, PAGE),
                        CannedResponse.of(404, HTML, PAGE),
                        CannedResponse.of(404, JSON, ""),
                        CannedResponse.of(404, JSON, "{\"error\":\"Not Found\"}"),
                        CannedResponse.of(410, JSON, ""),
                        CannedResponse.of(502, HTML, PAGE),
                        CannedResponse.of(503, JSON, "{}")));
    }

    @BeforeEach
    final void start() throws IOException {
        proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.setExecutor(threads);
        proxy.createContext("/", this::serve);
        proxy.start();
        uri = uri("127.0.0.1:" + proxy.getAddress().getPort());
        backend = ReadingProcess.connect(uri, Duration.ofSeconds(20));
    }

    @AfterEach
    final void stop() {
        backend.close();
        proxy.stop(0);
        threads.shutdownNow();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            handler.handle(exchange);
        }
    }

    @ParameterizedTest
    @MethodSource("responses")
    final void fetchRejectsForeignResponse(CannedResponse response) {
        handler = response;

        assertNoView(null);
        assertNoView(KNOWN_VIEW);
        assertThatThrownBy(
                        backend::services,
                        "services must throw a RegistryException if the response is not the registry's")
                .isInstanceOf(RegistryException.class);
    }

    @Test
    final void rejectionByAProxyIsNotReportedAsWrongCredentials() {
        handler = CannedResponse.of(403, HTML, PAGE);

        String rule = "after a proxy's 403, fetch must throw a RegistryException whose kind is not UNAUTHORIZED";
        assertThatThrownBy(() -> backend.fetch("orders", null), rule)
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        e -> assertThat(e.kind()).as(rule).isNotEqualTo(RegistryException.Kind.UNAUTHORIZED));
    }

    /** Asserts that the fetch either fails or reports "not modified", and never returns an instance list. */
    private void assertNoView(@Nullable ServiceView knownView) {
        try {
            assertThat(backend.fetch("orders", knownView)).as("the list").isEmpty();
        } catch (RegistryException e) {
            assertThat(e).hasMessageContaining("fetching orders");
        }
    }

    @ParameterizedTest
    @MethodSource("responses")
    final void watchRejectsForeignResponse(CannedResponse response) {
        handler = response;
        RecordingListener listener = new RecordingListener();

        try (Watch watch = backend.watch(Set.of("orders"), listener)) {
            assertThat(watch).isNotNull();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> listener.ends() > 0 || !listener.failures().isEmpty());
        }

        assertThat(listener.views()).isEmpty();
    }

    @Test
    void timesOutWithoutResponse() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        handler = exchange -> release.join();

        try (RegistryBackend shortTimeoutBackend = ReadingProcess.connect(uri, Duration.ofSeconds(1))) {
            assertThat(CompletableFuture.supplyAsync(shortTimeoutBackend::services, threads))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .as("a request without a response, with a BackendContext.requestTimeout() of 1 s")
                    .withCauseInstanceOf(RegistryException.class);
        } finally {
            release.complete(null);
        }
    }

    @Test
    @Tag("process")
    final void limitsSizeOfCompressedResponse() throws Exception {
        List<byte[]> bombs = List.of(
                gzipLargeArray("[", "{}"),
                gzipLargeArray("{\"x\":[", "[]"),
                gzipLargeArray("{\"serviceName\":\"orders\",\"revision\":1,\"instances\":[", "{}"));
        AtomicInteger requestCount = new AtomicInteger();
        handler = exchange -> {
            byte[] body = bombs.get(requestCount.getAndIncrement() % bombs.size());
            exchange.getResponseHeaders().set("Content-Type", JSON);
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        };

        Process reader = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ReadingProcess.class.getName(),
                        uri.toString(),
                        Integer.toString(bombs.size()))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = reader.inputReader()) {
            List<String> lines = output.lines().toList();
            assertThat(reader.waitFor()).as("exit code after %s", lines).isZero();
            assertThat(lines).filteredOn(line -> line.startsWith("failed ")).hasSize(bombs.size());
        } finally {
            reader.destroyForcibly();
        }
    }

    /** Returns a gzipped JSON array that repeats {@code element} up to the 32 MiB body limit. */
    private static byte[] gzipLargeArray(String prefix, String element) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        byte[] chunk = (element + ",").repeat(1 << 10).getBytes(UTF_8);
        try (GZIPOutputStream out = new GZIPOutputStream(buffer)) {
            out.write(prefix.getBytes(UTF_8));
            for (int size = 0; size + chunk.length < MAX_BODY - 100; size += chunk.length) {
                out.write(chunk);
            }
            out.write((element + (prefix.startsWith("[") ? "]" : "]}")).getBytes(UTF_8));
        }
        return buffer.toByteArray();
    }
}
