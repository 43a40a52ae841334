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
    private static final int PREFIXES = 10;
    private static final int KNOWN_MILLIS = 20;
    private static final int UNKNOWN_MILLIS = 200;

    private final int places;
    private final AtomicInteger busy = new AtomicInteger();
    private final AtomicInteger found = new AtomicInteger();
    private final AtomicInteger answered = new AtomicInteger();
    private final Undertow server;
    private final Map<String, Boolean> prefixes = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > PREFIXES;
        }
    };

    ModelServer(int places) {
        this.places = places;
        this.server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setWorkerThreads(64)
                .setHandler(Handlers.path().addPrefixPath("/v1", new BlockingHandler(this::answer)))
                .build();
        server.start();
    }

    String address() {
        return "127.0.0.1:" + ServerProcess.port(server);
    }

    /** Returns the number of requests whose prefix was in the cache. */
    int found() {
        return found.get();
    }

    int answered() {
        return answered.get();
    }

    private void answer(HttpServerExchange exchange) throws IOException, InterruptedException {
        String body = new String(exchange.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (busy.incrementAndGet() > places) {
                exchange.setStatusCode(429);
                return;
            }
            answered.incrementAndGet();
            Delay.of(Duration.ofMillis(millis(body.substring(0, body.indexOf('}')))));
            exchange.getResponseSender().send("{}");
        } finally {
            busy.decrementAndGet();
        }
    }

    private int millis(String prefix) {
        if (places < Integer.MAX_VALUE) {
            return prefix.contains("long") ? 20 * KNOWN_MILLIS : KNOWN_MILLIS;
        }
        synchronized (prefixes) {
            boolean known = prefixes.put(prefix, true) != null;
            found.addAndGet(known ? 1 : 0);
            return known ? KNOWN_MILLIS : UNKNOWN_MILLIS;
        }
    }

    @Override
    public void close() {
        server.stop();
    }
}
