package io.rollcall.benchmarks.measure;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * The child process of {@link Failover}. Each object makes one call to a service of two instances, and lets the host of
 * the called instance vanish. All calls run concurrently with default settings. The process uses only public API, so
 * that it also runs with other builds.
 */
final class FailoverCaller {
    static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** The time in which the host acknowledges a request that it has received. */
    private static final Duration SETTLING = Duration.ofMillis(300);

    private static final int PORT = 8080;
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    private static final AtomicInteger HOSTS = new AtomicInteger(1);

    /** The moment at which the host vanishes. */
    enum Situation {
        BEFORE_GET("before a GET", "GET", "/"),
        BEFORE_POST("before a POST", "POST", "/"),
        DURING_GET("during a GET", "GET", "/work"),
        DURING_POST("during a POST", "POST", "/work"),
        DURING_BODY("during the body", "GET", "/body");

        final String text;
        private final String method;
        private final String path;

        Situation(String text, String method, String path) {
            this.text = text;
            this.method = method;
            this.path = path;
        }

        boolean isRetried() {
            return this == BEFORE_GET || this == DURING_GET;
        }
    }

    enum Client {
        JAVA_HTTP_CLIENT("javaHttpClient()"),
        HTTP_CLIENT("httpClient()"),
        JDK("the JDK's client");

        final String text;

        Client(String text) {
            this.text = text;
        }
    }

    private final Situation situation;
    private final Client client;
    private final String first = "127.0.0." + HOSTS.incrementAndGet();
    private final String second = "127.0.0." + HOSTS.incrementAndGet();
    private final HttpClient plain =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger received = new AtomicInteger();
    private final CountDownLatch arrived = new CountDownLatch(1);
    private final Rollcall rollcall;
    private volatile String lastCalled = "";

    private FailoverCaller(Situation situation, Client client) throws IOException {
        this.situation = situation;
        this.client = client;
        serve(first);
        serve(second);
        this.rollcall = Rollcall.builder()
                .registry("static:users=" + first + ":" + PORT + "," + second + ":" + PORT)
                .service("users", policy -> policy.strategy("round-robin"))
                .build();
    }

    /** Measures each situation with the clients that the arguments name, and prints one line per call. */
    public static void main(String[] args) {
        try {
            List<Callable<String>> calls = new ArrayList<>();
            for (Situation situation : Situation.values()) {
                for (String client : args) {
                    FailoverCaller caller = new FailoverCaller(situation, Client.valueOf(client));
                    caller.warmUp();
                    calls.add(caller::measure);
                }
            }
            for (Future<String> line : THREADS.invokeAll(calls)) {
                System.out.println(line.get());
            }
        } catch (Exception e) {
            System.err.println("failover: " + e);
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0); // Shutdown hooks would wait for the calls that are still running.
    }

    static String key(Situation situation, Client client) {
        return situation + " " + client;
    }

    /** Leaves a pooled connection to each instance. With round robin, the next call goes to the first instance. */
    private void warmUp() throws Exception {
        for (int i = 0; i < 4 || (client != Client.JDK && !lastCalled.equals(second)); i++) {
            send("GET", "/");
        }
        received.set(0);
    }

    private String measure() throws Exception {
        warmUp();
        boolean before = situation.path.equals("/");
        if (before) {
            vanish();
        }
        Future<?> call = THREADS.submit(() -> send(situation.method, situation.path));
        if (!before) {
            arrived.await();
            CompletableFuture.runAsync(
                            () -> {},
                            CompletableFuture.delayedExecutor(SETTLING.toMillis(), TimeUnit.MILLISECONDS, THREADS))
                    .join();
            vanish();
        }
        long start = TimeSource.system().nanoTime();
        String outcome = outcome(call);
        double seconds = (TimeSource.system().nanoTime() - start) / 1e9;
        return key(situation, client) + "\t" + seconds + "\t" + outcome + "\t" + received;
    }

    private static String outcome(Future<?> call) throws InterruptedException {
        try {
            call.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            return "succeeds";
        } catch (ExecutionException e) {
            return "fails";
        } catch (TimeoutException e) {
            return "still waits";
        }
    }

    private void vanish() throws IOException, InterruptedException {
        if (new ProcessBuilder("nft", "add element ip faults vanished { " + first + " }")
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("nft failed to drop the packets of " + first);
        }
    }

    /** Sends a request, and returns the response body. */
    private String send(String method, String path) throws IOException, InterruptedException {
        String url = "http://" + (client == Client.JDK ? first + ":" + PORT : "users") + path;
        if (client == Client.HTTP_CLIENT) {
            RequestBody body = method.equals("POST") ? RequestBody.EMPTY : null;
            Request request =
                    new Request.Builder().url(url).method(method, body).build();
            try (Response response = rollcall.httpClient().newCall(request).execute()) {
                return response.body().string();
            }
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, BodyPublishers.noBody())
                .build();
        return (client == Client.JDK ? plain : rollcall.javaHttpClient())
                .send(request, BodyHandlers.ofString())
                .body();
    }

    private void serve(String host) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, PORT), 0);
        server.createContext("/", exchange -> respond(host, exchange));
        server.start();
    }

    /** The first instance leaves the exchange open at the point at which its host will vanish. */
    private void respond(String host, HttpExchange exchange) throws IOException {
        lastCalled = host;
        received.incrementAndGet();
        String path = exchange.getRequestURI().getPath();
        boolean stops = host.equals(first) && !path.equals("/");
        if (!stops || path.equals("/body")) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('a');
            exchange.getResponseBody().flush();
        }
        if (stops) {
            arrived.countDown();
        } else {
            exchange.close();
        }
    }
}
