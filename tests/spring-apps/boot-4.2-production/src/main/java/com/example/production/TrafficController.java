package com.example.production;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.http.HttpMethod;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls {@link StockController} at a fixed rate, however slow it responds. The test names each period of traffic. */
@RestController
class TrafficController {
    private final Executor senders = Executors.newCachedThreadPool();
    private final Map<String, List<CompletableFuture<Boolean>>> successesByPeriod = new ConcurrentHashMap<>();
    private final AtomicInteger lastId = new AtomicInteger();
    private final RestClient client;

    TrafficController(RestClient client) {
        this.client = client;
    }

    /** Sends GETs and POSTs in turn, and does not wait for the last responses. */
    @PostMapping("/traffic/{period}")
    void sendCalls(@PathVariable String period, @RequestParam int callsPerSecond, @RequestParam int seconds)
            throws InterruptedException {
        List<CompletableFuture<Boolean>> successes =
                successesByPeriod.computeIfAbsent(period, name -> new ArrayList<>());
        long startNanos = System.nanoTime();
        for (int i = 1; i <= callsPerSecond * seconds; i++) {
            TimeUnit.NANOSECONDS.sleep(startNanos + TimeUnit.SECONDS.toNanos(i) / callsPerSecond - System.nanoTime());
            successes.add(CompletableFuture.runAsync(this::sendCall, senders).handle((none, error) -> error == null));
        }
    }

    private void sendCall() {
        int id = lastId.incrementAndGet();
        client.method(id % 2 == 0 ? HttpMethod.GET : HttpMethod.POST)
                .uri("/stock/{id}", id)
                .retrieve()
                .body(String.class);
    }

    /** Ends a period, waits for its calls, and returns the percentage that failed. */
    @GetMapping("/traffic/{period}")
    double awaitFailedPercent(@PathVariable String period) {
        List<CompletableFuture<Boolean>> successes = successesByPeriod.remove(period);
        return 100.0 * successes.stream().filter(success -> !success.join()).count() / successes.size();
    }
}
