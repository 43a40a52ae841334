package io.rollcall.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** A proxy for GET requests that counts, caches, delays or rejects the requests for single paths below /eureka. */
final class EurekaProxy implements AutoCloseable {
    private static final OkHttpClient HTTP =
            new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(1)).build();

    private final URI target;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Reply> replies = new ConcurrentHashMap<>();
    private final Map<String, Runnable> actions = new ConcurrentHashMap<>();

    private volatile CountDownLatch downloadRelease = new CountDownLatch(0);

    private record Reply(int status, byte[] body, boolean compressed) {}

    EurekaProxy(URI target) {
        this.target = target;
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/eureka", this::handle);
        server.start();
    }

    URI uri() {
        return URI.create("eureka://127.0.0.1:" + server.getAddress().getPort());
    }

    int count(String path) {
        return Collections.frequency(requests, path);
    }

    void reject(String path, int status) {
        replies.put(path, new Reply(status, new byte[0], false));
    }

    /** Keeps sending the current response for {@code path}. */
    void cache(String path) {
        replies.put(path, forward(path));
    }

    /** Returns the registry's current response for {@code path}. */
    String read(String path) {
        return new String(forward(path).body(), UTF_8);
    }

    /** Keeps sending {@code body} for {@code path}. */
    void respond(String path, String body, boolean compressed) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = compressed ? new GZIPOutputStream(bytes) : bytes) {
            out.write(body.getBytes(UTF_8));
        }
        replies.put(path, new Reply(200, bytes.toByteArray(), compressed));
    }

    /** Sends only whitespace in response to a download of the registry, until {@link #heal} is called. */
    void trickleDownloads() {
        downloadRelease = new CountDownLatch(1);
    }

    void heal() {
        downloadRelease.countDown();
        replies.clear();
    }

    void beforeNextResponse(String path, Runnable action) {
        actions.put(path, action);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().substring("/eureka".length());
            requests.add(path);
            Reply reply = Optional.ofNullable(replies.get(path)).orElseGet(() -> forward(path));
            Optional.ofNullable(actions.remove(path)).ifPresent(Runnable::run);
            if (reply.compressed()) {
                exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            }
            // Only downloads are chunked, because OkHttp allocates buffers for each chunk.
            exchange.sendResponseHeaders(reply.status(), path.equals("/apps") ? 0 : reply.body().length);
            while (path.equals("/apps") && !downloadRelease.await(50, TimeUnit.MILLISECONDS)) {
                exchange.getResponseBody().write(' ');
                exchange.getResponseBody().flush();
            }
            exchange.getResponseBody().write(reply.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Reply forward(String path) {
        Request request = new Request.Builder()
                .url(target + "/eureka" + path)
                .header("Accept", "application/json")
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            return new Reply(response.code(), response.body().bytes(), false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
