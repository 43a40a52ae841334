package io.rollcall.ai.spring;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A fake MCP server with sessions. Each tool returns the instance ID. */
final class ToolServer implements AutoCloseable {
    private static final Pattern MESSAGE = Pattern.compile("\"method\":\"([^\"]*)\"(?:,\"id\":\"([^\"]*)\")?");

    final String id;
    final List<String> tools;
    final Set<String> sessions = ConcurrentHashMap.newKeySet();
    final AtomicInteger calls = new AtomicInteger();

    /** The {@code Authorization} header of the request that started a session, or null. */
    volatile @Nullable String authorization;
    /** The response to send instead of the tool list, or null. */
    volatile @Nullable String listOverride;

    volatile boolean unresponsive;
    /** Runs before the server responds to a tool call. */
    volatile Runnable onCall = () -> {};

    private final MockRegistry registry;
    private final String service;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);

    private ToolServer(MockRegistry registry, String service, List<String> tools) throws IOException {
        this.registry = registry;
        this.service = service;
        this.tools = tools;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/mcp", exchange -> {
            try (exchange) {
                respond(exchange);
            }
        });
        server.start();
        id = service + "-" + server.getAddress().getPort();
    }

    /** Starts and registers a server. */
    static ToolServer start(MockRegistry registry, String service, String... tools) throws IOException {
        ToolServer toolServer = new ToolServer(registry, service, List.of(tools));
        registry.register(RegistrationRequest.of(
                        service, "127.0.0.1", toolServer.server.getAddress().getPort())
                .id(toolServer.id)
                .build());
        return toolServer;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String session = exchange.getRequestHeaders().getFirst("Mcp-Session-Id");
        if (unresponsive) {
            blockUntilClosed();
        } else if (!exchange.getRequestHeaders().getFirst("Host").startsWith("127.0.0.1:")) {
            exchange.sendResponseHeaders(
                    403, -1); // Servers built with the TypeScript and Python SDKs do this on loopback addresses.
        } else if (session != null && !sessions.contains(session)) {
            exchange.sendResponseHeaders(404, -1);
        } else {
            switch (exchange.getRequestMethod()) {
                case "GET" -> {
                    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().flush();
                    blockUntilClosed();
                }
                case "DELETE" -> {
                    sessions.remove(session);
                    exchange.sendResponseHeaders(200, -1);
                }
                default -> handleMessage(exchange, body);
            }
        }
    }

    private void blockUntilClosed() {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handleMessage(HttpExchange exchange, String body) throws IOException {
        Matcher message = MESSAGE.matcher(body);
        if (!message.find() || message.group(2) == null) {
            exchange.sendResponseHeaders(202, -1);
            return;
        }
        String result = switch (message.group(1)) {
            case "initialize" -> {
                String session = UUID.randomUUID().toString();
                sessions.add(session);
                authorization = exchange.getRequestHeaders().getFirst("Authorization");
                exchange.getResponseHeaders().set("Mcp-Session-Id", session);
                yield "{\"protocolVersion\":\"2025-11-25\",\"capabilities\":{\"tools\":{}},"
                        + "\"serverInfo\":{\"name\":\"tools\",\"version\":\"1\"}}";
            }
            case "tools/list" -> listOverride != null ? listOverride : toolListJson(tools);
            default -> {
                calls.incrementAndGet();
                onCall.run();
                if (!sessions.contains(exchange.getRequestHeaders().getFirst("Mcp-Session-Id"))) {
                    throw new IOException("Its session has ended."); // The TypeScript and Python SDKs do the same.
                }
                yield "{\"content\":[{\"type\":\"text\",\"text\":\"" + id + "\"}]}";
            }
        };
        String json = "{\"jsonrpc\":\"2.0\",\"id\":\"" + message.group(2) + "\",\"result\":" + result + "}";
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    static String toolListJson(List<String> tools) {
        return tools.stream()
                .map(name -> "{\"name\":\"" + name + "\",\"inputSchema\":{\"type\":\"object\"}}")
                .collect(Collectors.joining(",", "{\"tools\":[", "]}"));
    }

    /** Stops the server without deregistering it. */
    void kill() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }

    void drain() {
        registry.drain(service, id, true);
    }

    @Override
    public void close() {
        registry.deregister(service, id);
        kill();
    }
}
