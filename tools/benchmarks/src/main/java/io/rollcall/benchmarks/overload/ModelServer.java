package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.undertow.Handlers;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.BlockingHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A simulated model server that identifies a conversation by its first message. Prompts marked {@code long} take 20
 * times as long as other prompts.
 */
final class ModelServer implements AutoCloseable {
    private static final int CACHE_SIZE = 10;
    private static final int CACHE_HIT_MILLIS = 20;
    private static final int CACHE_MISS_MILLIS = 200;

    private final int maxConcurrency;
    private final AtomicInteger activeRequests = new AtomicInteger();
    private final AtomicInteger cacheHits = new AtomicInteger();
    private final AtomicInteger servedRequests = new AtomicInteger();
    private final Undertow server;
    private final Map<String, Boolean> prefixCache = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > CACHE_SIZE;
        }
    };

    ModelServer(int maxConcurrency) {
        this.maxConcurrency = maxConcurrency;
        this.server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setWorkerThreads(64)
                .setHandler(Handlers.path().addPrefixPath("/v1", new BlockingHandler(this::handleRequest)))
                .build();
        server.start();
    }

    String address() {
        return "127.0.0.1:" + ServerProcess.port(server);
    }

    /** Returns the number of requests whose prefix was in the cache. */
    int cacheHits() {
        return cacheHits.get();
    }

    int servedRequests() {
        return servedRequests.get();
    }

    private void handleRequest(HttpServerExchange exchange) throws IOException, InterruptedException {
        String body = new String(exchange.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (activeRequests.incrementAndGet() > maxConcurrency) {
                exchange.setStatusCode(429);
                return;
            }
            servedRequests.incrementAndGet();
            Delay.sleep(Duration.ofMillis(serviceTimeMillis(body.substring(0, body.indexOf('}')))));
            exchange.getResponseSender().send("{}");
        } finally {
            activeRequests.decrementAndGet();
        }
    }

    private int serviceTimeMillis(String prefix) {
        if (maxConcurrency < Integer.MAX_VALUE) {
            return prefix.contains("long") ? 20 * CACHE_HIT_MILLIS : CACHE_HIT_MILLIS;
        }
        synchronized (prefixCache) {
            boolean isCached = prefixCache.put(prefix, true) != null;
            cacheHits.addAndGet(isCached ? 1 : 0);
            return isCached ? CACHE_HIT_MILLIS : CACHE_MISS_MILLIS;
        }
    }

    @Override
    public void close() {
        server.stop();
    }
}
