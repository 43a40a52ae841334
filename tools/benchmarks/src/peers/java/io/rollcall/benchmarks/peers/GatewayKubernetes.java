package io.rollcall.benchmarks.peers;

import io.rollcall.benchmarks.machine.ServerProcess;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Simulates a Kubernetes API server whose services never change, and counts its list requests. Thread-safe. */
final class GatewayKubernetes implements AutoCloseable {
    private static final Pattern SERVICE = Pattern.compile("\\bs(\\d+)");
    private static final String LIST = """
            {"kind": "EndpointSliceList", "metadata": {"resourceVersion": "100"}, "items": [%s]}""";
    private static final String SLICE = """
            {"metadata": {"name": "s%1$d-a", "namespace": "default", "labels": {"kubernetes.io/service-name": "s%1$d"}},
             "addressType": "IPv4", "ports": [{"name": "http", "port": 8080, "protocol": "TCP"}],
             "endpoints": [{"addresses": ["127.1.0.%1$d"], "conditions": {"ready": true}}]}""";
    private static final String BOOKMARK = """
            {"type": "BOOKMARK", "object": {"metadata": {"resourceVersion": "100"}}}
            """;

    private final AtomicInteger lists = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Undertow server;

    GatewayKubernetes() {
        server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setHandler(exchange -> exchange.dispatch(threads, this::handle))
                .build();
        server.start();
    }

    String url() {
        return "kubernetes://127.0.0.1:" + ServerProcess.port(server) + "?namespace=default";
    }

    int lists() {
        return lists.get();
    }

    private void handle(HttpServerExchange exchange) throws IOException {
        exchange.startBlocking();
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/json");
        OutputStream body = exchange.getOutputStream();
        if (!exchange.getQueryParameters().containsKey("watch")) {
            lists.incrementAndGet();
            body.write(list(parameter(exchange, "labelSelector")).getBytes(StandardCharsets.UTF_8));
            return;
        }
        body.flush();
        try {
            TimeUnit.SECONDS.sleep(Long.parseLong(parameter(exchange, "timeoutSeconds")) - 1);
            body.write(BOOKMARK.getBytes(StandardCharsets.UTF_8));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String list(String selector) {
        String items = SERVICE.matcher(selector.contains("service-name") ? selector : "")
                .results()
                .map(service -> SLICE.formatted(Integer.valueOf(service.group(1))))
                .collect(Collectors.joining(","));
        return LIST.formatted(items);
    }

    private static String parameter(HttpServerExchange exchange, String name) {
        return exchange.getQueryParameters().containsKey(name)
                ? exchange.getQueryParameters().get(name).getFirst()
                : "";
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop();
    }
}
