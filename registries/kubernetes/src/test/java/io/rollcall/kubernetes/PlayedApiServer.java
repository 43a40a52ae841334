package io.rollcall.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.registry.internal.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A stub API server for EndpointSlices that follows "Kubernetes API Concepts". It supports selectors, pagination,
 * watches with bookmarks, and expired versions. As a static extension, it is reset for each test.
 */
final class PlayedApiServer implements BeforeEachCallback, AfterAllCallback, AutoCloseable {
    private static final Pattern PATH = Pattern.compile("/apis/discovery.k8s.io/v1/namespaces/([a-z]+)/endpointslices");

    /** The ways in which the server can end a stream. */
    enum Habit {
        /** The stream ends at its timeout, with a bookmark if anything has changed. */
        USUAL,
        /** The stream ends at its timeout without a bookmark. */
        WITHOUT_BOOKMARK,
        /** The stream ends at its timeout without any event. */
        SILENT,
        /** The stream ends immediately. */
        BRIEF
    }

    private final HttpServer http;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SliceStore store = new SliceStore();
    private final List<HttpUrl> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> refusals = new ConcurrentHashMap<>();
    private volatile @Nullable String token;
    private volatile Habit habit = Habit.USUAL;
    private volatile boolean saysGoneInStream = true;
    private volatile boolean hasEtcd = true;

    private PlayedApiServer(HttpServer http) {
        this.http = http;
        http.createContext("/", this::serve);
        http.setExecutor(threads);
        http.start();
    }

    static PlayedApiServer start() {
        try {
            return new PlayedApiServer(HttpServer.create(loopback(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static PlayedApiServer secure(SSLContext context) throws IOException {
        return secure(new HttpsConfigurator(context));
    }

    /** Returns a server that requires a client certificate that {@code context} trusts. */
    static PlayedApiServer mutual(SSLContext context) throws IOException {
        return secure(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters required = context.getDefaultSSLParameters();
                required.setNeedClientAuth(true);
                parameters.setSSLParameters(required);
            }
        });
    }

    private static PlayedApiServer secure(HttpsConfigurator configurator) throws IOException {
        HttpsServer https = HttpsServer.create(loopback(), 0);
        https.setHttpsConfigurator(configurator);
        return new PlayedApiServer(https);
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    int port() {
        return http.getAddress().getPort();
    }

    /**
     * Returns the registry URL.
     *
     * @param options additional query parameters, such as {@code &port=grpc}
     */
    URI uri(String options) {
        return URI.create("kubernetes://127.0.0.1:" + port() + "?namespace=shop" + options);
    }

    void put(Slice... slices) {
        Arrays.stream(slices).map(Slice::json).forEach(store::put);
    }

    SliceStore store() {
        return store;
    }

    /** Rejects matching requests with {@code status}. Pass 0 to restore normal responses. */
    void refuse(String verbOrNamespace, int status) {
        refusals.put(verbOrNamespace, status);
    }

    /** Sets the only token that the server accepts. */
    void authenticate(String valid) {
        token = valid;
    }

    /** Sets whether etcd is reachable. Without etcd, consistent lists get no response. */
    void setEtcdReachable(boolean reachable) {
        hasEtcd = reachable;
    }

    void streamsAre(Habit now) {
        habit = now;
    }

    /** Sets whether an expired version is reported as a stream event or as an HTTP status. */
    void sayGoneInStream(boolean now) {
        saysGoneInStream = now;
    }

    /** Returns the requests received so far for {@code verb}, which is list or watch. */
    List<HttpUrl> requests(String verb) {
        return requests.stream().filter(url -> verbOf(url).equals(verb)).toList();
    }

    private static String verbOf(HttpUrl url) {
        return url.queryParameter("watch") == null ? "list" : "watch";
    }

    private static String namespaceOf(HttpUrl url) {
        Matcher path = PATH.matcher(url.encodedPath());
        return path.matches() ? path.group(1) : "";
    }

    private void serve(HttpExchange exchange) throws IOException {
        HttpUrl url = HttpUrl.get("http://localhost" + exchange.getRequestURI());
        requests.add(url);
        if (!hasEtcd && url.queryParameter("resourceVersion") == null) {
            return;
        }
        int refused = refusals.getOrDefault(verbOf(url), refusals.getOrDefault(namespaceOf(url), 0));
        String sent = exchange.getRequestHeaders().getFirst("Authorization");
        try (exchange) {
            if (token != null && !("Bearer " + token).equals(sent)) {
                answer(exchange, 401, status(401, "Unauthorized"));
            } else if (refused != 0) {
                exchange.getResponseHeaders().set("Retry-After", "2");
                answer(exchange, refused, status(refused, "endpointslices.discovery.k8s.io is forbidden"));
            } else if (namespaceOf(url).isEmpty()) {
                answer(exchange, 404, status(404, "the server could not find the requested resource"));
            } else if (verbOf(url).equals("watch")) {
                watch(exchange, url);
            } else {
                list(exchange, url);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void answer(HttpExchange exchange, int status, ObjectNode body) throws IOException {
        byte[] bytes = Json.write(body);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    private static ObjectNode status(int code, String message) {
        return Json.newObject()
                .put("kind", "Status")
                .put("apiVersion", "v1")
                .put("status", "Failure")
                .put("message", message)
                .put("code", code);
    }

    /** Parses a label selector with requirements such as {@code a in (b,c)}, {@code a=b} and {@code a}. */
    private static Predicate<ObjectNode> selector(HttpUrl url) {
        String labels = String.valueOf(url.queryParameter("labelSelector"));
        String namespace = namespaceOf(url);
        return Arrays.stream(labels.split(",(?![^(]*\\))"))
                .map(PlayedApiServer::requirement)
                .reduce(slice -> slice.at("/metadata/namespace").asString().equals(namespace), Predicate::and);
    }

    private static Predicate<ObjectNode> requirement(String text) {
        String[] parts = text.split(" in |=", 2);
        Set<String> values = parts.length == 1
                ? Set.of()
                : Arrays.stream(parts[1].replaceAll("[()]", "").split(",")).collect(Collectors.toSet());
        return slice -> {
            String value = slice.path("metadata").path("labels").path(parts[0]).asString(null);
            return value != null && (parts.length == 1 || values.contains(value));
        };
    }

    private static long number(HttpUrl url, String parameter, long absent) {
        String value = url.queryParameter(parameter);
        return value == null ? absent : Long.parseLong(value);
    }

    private void list(HttpExchange exchange, HttpUrl url) throws IOException {
        SliceStore.Listed listed = store.list(selector(url));
        int from = (int) number(url, "continue", 0);
        int limit = (int) number(url, "limit", 100_000);
        int to = Math.min(listed.slices().size(), from + limit);
        ObjectNode page = Json.newObject().put("kind", "EndpointSliceList").put("apiVersion", "discovery.k8s.io/v1");
        ObjectNode metadata = page.putObject("metadata").put("resourceVersion", Long.toString(listed.version()));
        if (to < listed.slices().size()) {
            metadata.put("continue", Integer.toString(to));
        }
        ArrayNode items = page.putArray("items");
        listed.slices().subList(from, to).forEach(items::add);
        answer(exchange, 200, page);
    }

    private void watch(HttpExchange exchange, HttpUrl url) throws IOException, InterruptedException {
        long seen = number(url, "resourceVersion", store.version());
        boolean gone = !store.knowsWhatFollowed(seen);
        if (gone && !saysGoneInStream) {
            answer(exchange, 410, status(410, "The resourceVersion for the provided watch is too old."));
            return;
        }
        exchange.sendResponseHeaders(200, 0);
        OutputStream out = exchange.getResponseBody();
        if (gone) {
            write(out, "ERROR", status(410, "too old resource version: " + seen));
        } else if (habit != Habit.BRIEF) {
            follow(out, seen, url);
        }
    }

    private void follow(OutputStream out, long since, HttpUrl url) throws IOException, InterruptedException {
        Predicate<ObjectNode> selector = selector(url);
        long seen = since;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(number(url, "timeoutSeconds", 1_800));
        while (end - System.nanoTime() > 0) {
            seen = write(out, selector, seen, store.awaitAfter(seen, (end - System.nanoTime()) / 1_000_000));
        }
        if (habit == Habit.USUAL && "true".equals(url.queryParameter("allowWatchBookmarks"))) {
            long reached = store.version();
            seen = Math.max(reached, write(out, selector, seen, store.after(seen)));
            if (seen > since) {
                ObjectNode bookmark = Json.newObject().put("kind", "EndpointSlice");
                bookmark.putObject("metadata").put("resourceVersion", Long.toString(seen));
                write(out, "BOOKMARK", bookmark.putNull("endpoints").putNull("ports"));
            }
        }
    }

    /** Writes the changes and returns the last version that was reached. */
    private long write(OutputStream out, Predicate<ObjectNode> selector, long since, List<SliceStore.Change> changes)
            throws IOException {
        long seen = since;
        for (SliceStore.Change change : changes) {
            seen = change.version();
            String type = change.type(selector);
            if (type != null && habit != Habit.SILENT) {
                write(out, type, versioned(change));
            }
        }
        return seen;
    }

    /** Returns the slice of a change. A deleted slice has its last content and the version of the deletion. */
    private static ObjectNode versioned(SliceStore.Change change) {
        ObjectNode slice = change.after();
        if (slice == null && change.before() != null) {
            slice = change.before().deepCopy();
            ((ObjectNode) slice.path("metadata")).put("resourceVersion", Long.toString(change.version()));
        }
        return slice == null ? Json.newObject() : slice;
    }

    private static void write(OutputStream out, String type, ObjectNode object) throws IOException {
        ObjectNode event = Json.newObject().put("type", type);
        event.set("object", object);
        out.write((new String(Json.write(event), UTF_8) + "\n").getBytes(UTF_8));
        out.flush();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        store.clear();
        requests.clear();
        refusals.clear();
        token = null;
        habit = Habit.USUAL;
        saysGoneInStream = true;
        hasEtcd = true;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close();
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
