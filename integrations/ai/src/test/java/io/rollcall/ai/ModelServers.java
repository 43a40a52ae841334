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
    static final int PLACES = 2;
    /** A failure in which the connection closes before the first byte of the response. */
    public static final int CRASH = 0;

    /** A request that a server received. */
    public record Question(int server, Headers headers, String body) {

        String header(String name) {
            return String.valueOf(headers.getFirst(name));
        }
    }

    public final List<Question> questions = new CopyOnWriteArrayList<>();
    /** The failures of the next requests, each a status or {@link #CRASH}. */
    public final Queue<Integer> failures = new ConcurrentLinkedQueue<>();
    /** The number of upcoming streams whose connection closes after the first bytes. */
    public final AtomicInteger breaks = new AtomicInteger();
    /** Released when the client of an endless response disconnects. */
    public final Semaphore abandoned = new Semaphore(0);

    /** The number of concurrent requests that a server accepts. */
    public volatile int places = PLACES;

    /** The {@code Retry-After} header of rejections. */
    volatile @Nullable String retryAfter;
    /** Whether responses start only after {@link #finish}. */
    volatile boolean late;
    /** Whether the headers of a late response are sent immediately, as vLLM does. */
    volatile boolean headersFirst;
    /** Whether responses never end. */
    public volatile boolean endless;
    /** The number of the server that accepts requests but never responds. */
    volatile int silent = -1;

    /** The load report of each server. A JSON array is served at {@code /slots}, and other text at {@code /metrics}. */
    final Map<Integer, String> metrics = new ConcurrentHashMap<>();
    /** The servers whose metrics endpoints never respond. */
    final Set<Integer> silentPages = ConcurrentHashMap.newKeySet();
    /** The requests to the metrics endpoints. */
    final List<Question> pages = new CopyOnWriteArrayList<>();

    private final CountDownLatch finished = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();

    public static ModelServers start(int count) throws IOException {
        ModelServers started = new ModelServers();
        for (int i = 0; i < count; i++) {
            started.add(i);
        }
        return started;
    }

    private void add(int number) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger busy = new AtomicInteger();
        server.setExecutor(threads);
        server.createContext("/metrics", exchange -> page(exchange, number));
        server.createContext("/slots", exchange -> page(exchange, number));
        server.createContext("/", exchange -> {
            try (exchange) {
                respond(exchange, number, busy.incrementAndGet());
            } finally {
                busy.decrementAndGet();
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

    private void page(HttpExchange exchange, int number) throws IOException {
        String path = exchange.getRequestURI().getPath();
        pages.add(new Question(number, exchange.getRequestHeaders(), path));
        if (silentPages.contains(number)) {
            await(closed);
        }
        String page = metrics.get(number);
        if (page != null && page.startsWith("[") != path.equals("/slots")) {
            page = null;
        }
        try (OutputStream out = begin(exchange, page == null ? 404 : 200, "text/plain", 0)) {
            write(out, page == null ? "" : page);
        }
    }

    private void respond(HttpExchange exchange, int number, int busy) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        questions.add(new Question(number, exchange.getRequestHeaders(), body));
        String path = exchange.getRequestURI().getPath();
        if (path.endsWith("/")) {
            redirect(exchange, path.substring(0, path.length() - 1));
            return;
        }
        if (number == silent) {
            await(closed);
        }
        ModelFormat format = ModelFormat.of(path);
        Integer failure = busy > places ? Integer.valueOf(429) : failures.poll();
        if (failure != null && failure != CRASH) {
            refuse(exchange, failure);
        } else if (failure != null) {
            exchange.close();
        } else if (body.replace(" ", "").contains("\"stream\":true")) {
            stream(exchange, format, number);
        } else {
            answer(exchange, format.answer(number));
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

    private void refuse(HttpExchange exchange, int refusal) throws IOException {
        if (retryAfter != null) {
            exchange.getResponseHeaders().set("Retry-After", retryAfter);
        }
        try (OutputStream out = begin(exchange, refusal, "application/json", 0)) {
            write(out, "{\"error\":{\"message\":\"full\"}}");
        }
    }

    private void stream(HttpExchange exchange, ModelFormat format, int number) throws IOException {
        if (late && !headersFirst) {
            await(finished);
        }
        boolean breaks = this.breaks.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        // The connection closes because the body is shorter than its declared length.
        try (OutputStream out = begin(exchange, 200, "text/event-stream", breaks ? Long.MAX_VALUE : 0)) {
            if (late && headersFirst) {
                await(finished);
            }
            write(out, format.begin(number));
            if (endless) {
                writeUntilNobodyReads(out, format.more(number));
            } else if (!breaks) {
                await(finished);
                write(out, format.end());
            }
        }
    }

    private void answer(HttpExchange exchange, String answer) throws IOException {
        if (late || endless) {
            await(finished);
        }
        try (OutputStream out = begin(exchange, 200, "application/json", 0)) {
            if (endless) {
                writeUntilNobodyReads(out, " ");
            }
            write(out, answer);
        }
    }

    private static OutputStream begin(HttpExchange exchange, int status, String type, long length) throws IOException {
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

    private void writeUntilNobodyReads(OutputStream out, String text) throws IOException {
        try {
            while (true) {
                write(out, text.repeat(100));
            }
        } finally {
            abandoned.release();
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
