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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A stub API server for EndpointSlices that follows "Kubernetes API Concepts". It supports selectors, pagination,
 * watches with bookmarks, and expired versions.
 */
final class FakeApiServer implements AutoCloseable {
    private static final Pattern PATH = Pattern.compile("/apis/discovery.k8s.io/v1/namespaces/([a-z]+)/endpointslices");

    /** The ways in which the server can end a stream. */
    enum StreamMode {
        /** The stream ends at its timeout, with a bookmark if anything has changed. */
        NORMAL,
        /** The stream ends at its timeout without a bookmark. */
        WITHOUT_BOOKMARK,
        /** The stream ends at its timeout without any event. */
        WITHOUT_EVENTS,
        /** The stream ends immediately. */
        CLOSE_IMMEDIATELY
    }

    private final HttpServer http;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SliceStore store = new SliceStore();
    private final List<HttpUrl> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> rejections = new ConcurrentHashMap<>();
    private final AtomicInteger fullLists = new AtomicInteger();
    private volatile @Nullable String token;
    private volatile StreamMode streamMode = StreamMode.NORMAL;
    private volatile boolean reportsGoneInStream = true;
    private volatile boolean hasEtcd = true;
    private volatile boolean reportsEtcdTimeout;
    private volatile boolean isCacheFrozen;
    private volatile int acceptedLists;

    private FakeApiServer(HttpServer http) {
        this.http = http;
        http.createContext("/", this::serve);
        http.setExecutor(threads);
        http.start();
    }

    static FakeApiServer start() {
        try {
            return new FakeApiServer(HttpServer.create(loopback(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static FakeApiServer secure(SSLContext context) throws IOException {
        return secure(new HttpsConfigurator(context));
    }

    /** Returns a server that requires a client certificate that {@code context} trusts. */
    static FakeApiServer mutual(SSLContext context) throws IOException {
        return secure(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters sslParameters = context.getDefaultSSLParameters();
                sslParameters.setNeedClientAuth(true);
                parameters.setSSLParameters(sslParameters);
            }
        });
    }

    private static FakeApiServer secure(HttpsConfigurator configurator) throws IOException {
        HttpsServer https = HttpsServer.create(loopback(), 0);
        https.setHttpsConfigurator(configurator);
        return new FakeApiServer(https);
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
    void reject(String verbOrNamespace, int status) {
        rejections.put(verbOrNamespace, status);
    }

    /** Serves {@code count} more lists, and then rejects lists with {@code status}. */
    void rejectListsAfter(int count, int status) {
        acceptedLists = requests("list").size() + count;
        reject("list", status);
    }

    /** Stops responding to lists with {@code resourceVersion=0}. */
    void freezeCache() {
        isCacheFrozen = true;
    }

    /** Sets the only token that the server accepts. */
    void authenticate(String validToken) {
        token = validToken;
    }

    /** Sets whether etcd is reachable. Without etcd, consistent lists get no response. */
    void setEtcdReachable(boolean reachable) {
        hasEtcd = reachable;
    }

    /** Sets whether consistent lists time out at once with status 504, so that a test needs no short timeout. */
    void reportEtcdTimeout(boolean timesOut) {
        reportsEtcdTimeout = timesOut;
    }

    void setStreamMode(StreamMode mode) {
        streamMode = mode;
    }

    /** Sets whether an expired version is reported as a stream event or as an HTTP status. */
    void reportGoneInStream(boolean inStream) {
        reportsGoneInStream = inStream;
    }

    /** Returns the requests received so far for {@code verb}, which is list or watch. */
    List<HttpUrl> requests(String verb) {
        return requests.stream().filter(url -> verbOf(url).equals(verb)).toList();
    }

    /** Returns how many lists with endpoints the server has sent since it started. */
    int fullLists() {
        return fullLists.get();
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
        if (isCacheFrozen && verbOf(url).equals("list") && url.queryParameter("resourceVersion") != null) {
            return;
        }
        boolean isAccepted = verbOf(url).equals("list") && requests("list").size() <= acceptedLists;
        int errorStatus =
                isAccepted ? 0 : rejections.getOrDefault(verbOf(url), rejections.getOrDefault(namespaceOf(url), 0));
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        try (exchange) {
            if (token != null && !("Bearer " + token).equals(authorization)) {
                respond(exchange, 401, status(401, "Unauthorized"));
            } else if (reportsEtcdTimeout && url.queryParameter("resourceVersion") == null) {
                respond(exchange, 504, status(504, "Timeout: request did not complete within the allotted timeout"));
            } else if (errorStatus != 0) {
                exchange.getResponseHeaders().set("Retry-After", "2");
                respond(exchange, errorStatus, status(errorStatus, "endpointslices.discovery.k8s.io is forbidden"));
            } else if (namespaceOf(url).isEmpty()) {
                respond(exchange, 404, status(404, "the server could not find the requested resource"));
            } else if (verbOf(url).equals("watch")) {
                watch(exchange, url);
            } else {
                list(exchange, url);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void respond(HttpExchange exchange, int status, ObjectNode body) throws IOException {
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
                .map(FakeApiServer::requirement)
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

    private static long number(HttpUrl url, String parameter, long defaultValue) {
        String value = url.queryParameter(parameter);
        return value == null ? defaultValue : Long.parseLong(value);
    }

    private void list(HttpExchange exchange, HttpUrl url) throws IOException {
        SliceStore.Snapshot snapshot = store.list(selector(url));
        int from = (int) number(url, "continue", 0);
        int limit = (int) number(url, "limit", 100_000);
        int to = Math.min(snapshot.slices().size(), from + limit);
        ObjectNode page = Json.newObject().put("kind", "EndpointSliceList").put("apiVersion", "discovery.k8s.io/v1");
        ObjectNode metadata = page.putObject("metadata").put("resourceVersion", Long.toString(snapshot.version()));
        if (to < snapshot.slices().size()) {
            metadata.put("continue", Integer.toString(to));
        }
        ArrayNode items = page.putArray("items");
        List<ObjectNode> slices = snapshot.slices().subList(from, to);
        if (String.valueOf(exchange.getRequestHeaders().getFirst("Accept")).contains("as=PartialObjectMetadataList")) {
            page.put("kind", "PartialObjectMetadataList").put("apiVersion", "meta.k8s.io/v1");
            slices.forEach(slice -> items.addObject().set("metadata", slice.path("metadata")));
        } else {
            items.addAll(slices);
            fullLists.incrementAndGet();
        }
        respond(exchange, 200, page);
    }

    private void watch(HttpExchange exchange, HttpUrl url) throws IOException, InterruptedException {
        long version = number(url, "resourceVersion", store.version());
        boolean expired = !store.hasHistorySince(version);
        if (expired && !reportsGoneInStream) {
            respond(exchange, 410, status(410, "The resourceVersion for the provided watch is too old."));
            return;
        }
        exchange.sendResponseHeaders(200, 0);
        OutputStream out = exchange.getResponseBody();
        if (expired) {
            write(out, "ERROR", status(410, "too old resource version: " + version));
        } else if (streamMode != StreamMode.CLOSE_IMMEDIATELY) {
            streamChanges(out, version, url);
        }
    }

    private void streamChanges(OutputStream out, long startVersion, HttpUrl url)
            throws IOException, InterruptedException {
        Predicate<ObjectNode> selector = selector(url);
        long version = startVersion;
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(number(url, "timeoutSeconds", 1_800));
        while (deadlineNanos - System.nanoTime() > 0) {
            version = write(
                    out, selector, version, store.awaitAfter(version, (deadlineNanos - System.nanoTime()) / 1_000_000));
        }
        if (streamMode == StreamMode.NORMAL && "true".equals(url.queryParameter("allowWatchBookmarks"))) {
            long storeVersion = store.version();
            version = Math.max(storeVersion, write(out, selector, version, store.after(version)));
            if (version > startVersion) {
                ObjectNode bookmark = Json.newObject().put("kind", "EndpointSlice");
                bookmark.putObject("metadata").put("resourceVersion", Long.toString(version));
                write(out, "BOOKMARK", bookmark.putNull("endpoints").putNull("ports"));
            }
        }
    }

    /** Writes the changes and returns the last version that was reached. */
    private long write(
            OutputStream out, Predicate<ObjectNode> selector, long startVersion, List<SliceStore.Change> changes)
            throws IOException {
        long version = startVersion;
        for (SliceStore.Change change : changes) {
            version = change.version();
            String type = change.type(selector);
            if (type != null && streamMode != StreamMode.WITHOUT_EVENTS) {
                write(out, type, sliceOf(change));
            }
        }
        return version;
    }

    /** Returns the slice of a change. A deleted slice has its last content and the version of the deletion. */
    private static ObjectNode sliceOf(SliceStore.Change change) {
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
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
