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
    private static final Duration ACK_DELAY = Duration.ofMillis(300);

    private static final int PORT = 8080;
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();
    private static final AtomicInteger HOST_COUNTER = new AtomicInteger(1);

    /** The moment at which the host vanishes. */
    enum Situation {
        BEFORE_GET("before a GET", "GET", "/"),
        BEFORE_POST("before a POST", "POST", "/"),
        DURING_GET("during a GET", "GET", "/work"),
        DURING_POST("during a POST", "POST", "/work"),
        DURING_BODY("during the body", "GET", "/body");

        final String label;
        private final String method;
        private final String path;

        Situation(String label, String method, String path) {
            this.label = label;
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

        final String label;

        Client(String label) {
            this.label = label;
        }
    }

    private final Situation situation;
    private final Client client;
    private final String firstHost = "127.0.0." + HOST_COUNTER.incrementAndGet();
    private final String secondHost = "127.0.0." + HOST_COUNTER.incrementAndGet();
    private final HttpClient plainClient =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger requestCount = new AtomicInteger();
    private final CountDownLatch requestArrived = new CountDownLatch(1);
    private final Rollcall rollcall;
    private volatile String lastCalledHost = "";

    private FailoverCaller(Situation situation, Client client) throws IOException {
        this.situation = situation;
        this.client = client;
        startServer(firstHost);
        startServer(secondHost);
        this.rollcall = Rollcall.builder()
                .registry("static:users=" + firstHost + ":" + PORT + "," + secondHost + ":" + PORT)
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
            for (Future<String> line : EXECUTOR.invokeAll(calls)) {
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
        for (int i = 0; i < 4 || (client != Client.JDK && !lastCalledHost.equals(secondHost)); i++) {
            send("GET", "/");
        }
        requestCount.set(0);
    }

    private String measure() throws Exception {
        warmUp();
        boolean vanishesBeforeCall = situation.path.equals("/");
        if (vanishesBeforeCall) {
            blackholeFirstHost();
        }
        Future<?> call = EXECUTOR.submit(() -> send(situation.method, situation.path));
        if (!vanishesBeforeCall) {
            requestArrived.await();
            CompletableFuture.runAsync(
                            () -> {},
                            CompletableFuture.delayedExecutor(ACK_DELAY.toMillis(), TimeUnit.MILLISECONDS, EXECUTOR))
                    .join();
            blackholeFirstHost();
        }
        long start = TimeSource.system().nanoTime();
        String outcome = awaitOutcome(call);
        double seconds = (TimeSource.system().nanoTime() - start) / 1e9;
        return key(situation, client) + "\t" + seconds + "\t" + outcome + "\t" + requestCount;
    }

    private static String awaitOutcome(Future<?> call) throws InterruptedException {
        try {
            call.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            return "succeeds";
        } catch (ExecutionException e) {
            return "fails";
        } catch (TimeoutException e) {
            return "still waits";
        }
    }

    private void blackholeFirstHost() throws IOException, InterruptedException {
        if (new ProcessBuilder("nft", "add element ip faults vanished { " + firstHost + " }")
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("nft failed to drop the packets of " + firstHost);
        }
    }

    /** Sends a request, and returns the response body. */
    private String send(String method, String path) throws IOException, InterruptedException {
        String url = "http://" + (client == Client.JDK ? firstHost + ":" + PORT : "users") + path;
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
        return (client == Client.JDK ? plainClient : rollcall.javaHttpClient())
                .send(request, BodyHandlers.ofString())
                .body();
    }

    private void startServer(String host) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, PORT), 0);
        server.createContext("/", exchange -> respond(host, exchange));
        server.start();
    }

    /** The first instance leaves the exchange open at the point at which its host will vanish. */
    private void respond(String host, HttpExchange exchange) throws IOException {
        lastCalledHost = host;
        requestCount.incrementAndGet();
        String path = exchange.getRequestURI().getPath();
        boolean hangs = host.equals(firstHost) && !path.equals("/");
        if (!hangs || path.equals("/body")) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('a');
            exchange.getResponseBody().flush();
        }
        if (hangs) {
            requestArrived.countDown();
        } else {
            exchange.close();
        }
    }
}
