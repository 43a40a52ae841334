package io.rollcall.ai;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Fake model servers that speak the OpenAI and Anthropic formats. Each server has a few slots and rejects requests when
 * they are full. A server responds with its number. A stream starts immediately and ends when {@link #finish} is
 * called.
 */
public final class ModelServers implements AutoCloseable {
    static final int DEFAULT_CAPACITY = 2;
    /** A failure in which the connection closes before the first byte of the response. */
    public static final int CRASH = 0;

    /** A request that a server received. */
    public record RecordedRequest(int server, Headers headers, String body) {

        String header(String name) {
            return String.valueOf(headers.getFirst(name));
        }
    }

    public final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();
    /** The failures of the next requests, each a status or {@link #CRASH}. */
    public final Queue<Integer> failures = new ConcurrentLinkedQueue<>();
    /** The number of upcoming streams whose connection closes after the first bytes. */
    public final AtomicInteger streamsToTruncate = new AtomicInteger();
    /** Released when the client of an endless response disconnects. */
    public final Semaphore disconnects = new Semaphore(0);

    /** The number of concurrent requests that a server accepts. */
    public volatile int capacity = DEFAULT_CAPACITY;

    /** The {@code Retry-After} header of rejections. */
    volatile @Nullable String retryAfter;
    /** Whether responses start only after {@link #finish}. */
    volatile boolean delayResponses;
    /** Whether the headers of a late response are sent immediately, as vLLM does. */
    volatile boolean headersFirst;
    /** Whether responses never end. */
    public volatile boolean endless;
    /** The number of the server that accepts requests but never responds. */
    volatile int unresponsiveServer = -1;

    /** The load report of each server. A JSON array is served at {@code /slots}, and other text at {@code /metrics}. */
    final Map<Integer, String> metrics = new ConcurrentHashMap<>();
    /** The servers whose metrics endpoints never respond. */
    final Set<Integer> unresponsiveMetrics = ConcurrentHashMap.newKeySet();
    /** The requests to the metrics endpoints. */
    final List<RecordedRequest> metricsRequests = new CopyOnWriteArrayList<>();

    private final CountDownLatch finished = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();

    public static ModelServers start(int count) throws IOException {
        ModelServers result = new ModelServers();
        for (int i = 0; i < count; i++) {
            result.addServer(i);
        }
        return result;
    }

    private void addServer(int number) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger activeRequests = new AtomicInteger();
        server.setExecutor(threads);
        server.createContext("/metrics", exchange -> serveMetrics(exchange, number));
        server.createContext("/slots", exchange -> serveMetrics(exchange, number));
        server.createContext("/", exchange -> {
            try (exchange) {
                respond(exchange, number, activeRequests.incrementAndGet());
            } finally {
                activeRequests.decrementAndGet();
            }
        });
        server.start();
        servers.add(server);
    }

    /** Returns a Rollcall that knows these servers as the service "llama" and uses the policy for models. */
    Rollcall connect() {
        return Rollcall.builder()
                .registry(registry())
                .service("llama", Models.policy())
                .build();
    }

    public String registry() {
        return IntStream.range(0, servers.size())
                .mapToObj(this::authority)
                .collect(Collectors.joining(",", "static:llama=", ""));
    }

    /** Stops the server and closes its connections. */
    void kill(int server) {
        servers.get(server).stop(0);
    }

    /** Completes all streams. */
    public void finish() {
        finished.countDown();
    }

    private void serveMetrics(HttpExchange exchange, int number) throws IOException {
        String path = exchange.getRequestURI().getPath();
        metricsRequests.add(new RecordedRequest(number, exchange.getRequestHeaders(), path));
        if (unresponsiveMetrics.contains(number)) {
            await(closed);
        }
        String report = metrics.get(number);
        if (report != null && report.startsWith("[") != path.equals("/slots")) {
            report = null;
        }
        try (OutputStream out = sendHeaders(exchange, report == null ? 404 : 200, "text/plain", 0)) {
            write(out, report == null ? "" : report);
        }
    }

    private void respond(HttpExchange exchange, int number, int activeRequests) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        requests.add(new RecordedRequest(number, exchange.getRequestHeaders(), body));
        String path = exchange.getRequestURI().getPath();
        if (path.endsWith("/")) {
            redirect(exchange, path.substring(0, path.length() - 1));
            return;
        }
        if (number == unresponsiveServer) {
            await(closed);
        }
        ModelFormat format = ModelFormat.of(path);
        Integer failure = activeRequests > capacity ? Integer.valueOf(429) : failures.poll();
        if (failure != null && failure != CRASH) {
            reject(exchange, failure);
        } else if (failure != null) {
            exchange.close();
        } else if (body.replace(" ", "").contains("\"stream\":true")) {
            sendStream(exchange, format, number);
        } else {
            sendResponse(exchange, format.response(number));
        }
    }

    /** Redirects to the address in the request's Host header, as FastAPI and therefore vLLM do. */
    private static void redirect(HttpExchange exchange, String path) throws IOException {
        String host = exchange.getRequestHeaders().getFirst("Host");
        exchange.getResponseHeaders().set("Location", "http://" + host + path);
        exchange.sendResponseHeaders(307, -1);
    }

    /** Returns the address of the server. */
    String authority(int server) {
        return "127.0.0.1:" + servers.get(server).getAddress().getPort();
    }

    private void reject(HttpExchange exchange, int status) throws IOException {
        if (retryAfter != null) {
            exchange.getResponseHeaders().set("Retry-After", retryAfter);
        }
        try (OutputStream out = sendHeaders(exchange, status, "application/json", 0)) {
            write(out, "{\"error\":{\"message\":\"full\"}}");
        }
    }

    private void sendStream(HttpExchange exchange, ModelFormat format, int number) throws IOException {
        if (delayResponses && !headersFirst) {
            await(finished);
        }
        boolean truncate = this.streamsToTruncate.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
        // The connection closes because the body is shorter than its declared length.
        try (OutputStream out = sendHeaders(exchange, 200, "text/event-stream", truncate ? Long.MAX_VALUE : 0)) {
            if (delayResponses && headersFirst) {
                await(finished);
            }
            write(out, format.firstEvents(number));
            if (endless) {
                writeUntilDisconnected(out, format.nextEvent(number));
            } else if (!truncate) {
                await(finished);
                write(out, format.lastEvents());
            }
        }
    }

    private void sendResponse(HttpExchange exchange, String body) throws IOException {
        if (delayResponses || endless) {
            await(finished);
        }
        try (OutputStream out = sendHeaders(exchange, 200, "application/json", 0)) {
            if (endless) {
                writeUntilDisconnected(out, " ");
            }
            write(out, body);
        }
    }

    private static OutputStream sendHeaders(HttpExchange exchange, int status, String type, long length)
            throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, length);
        OutputStream body = exchange.getResponseBody();
        body.flush();
        return body;
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private void writeUntilDisconnected(OutputStream out, String text) throws IOException {
        try {
            while (true) {
                write(out, text.repeat(100));
            }
        } finally {
            disconnects.release();
        }
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    @Override
    public void close() {
        finish();
        closed.countDown();
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }
}
