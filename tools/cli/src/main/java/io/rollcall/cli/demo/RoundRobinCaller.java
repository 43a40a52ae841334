package io.rollcall.cli.demo;

import io.rollcall.DiscoveredService;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/**
 * A simple caller that the demo uses as a baseline. The caller fetches the instance list periodically, uses round
 * robin, and never retries. Thread-safe.
 */
final class RoundRobinCaller {
    private final OkHttpClient http = new OkHttpClient();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile List<ServiceInstance> instances = List.of();

    void fetch(DiscoveredService service) {
        instances = service.instances();
    }

    void call() {
        List<ServiceInstance> currentInstances = instances;
        String authority = currentInstances
                .get(calls.getAndIncrement() % currentInstances.size())
                .authority();
        Request request = new Request.Builder().url("http://" + authority + "/").build();
        try {
            http.newCall(request).execute().close();
        } catch (IOException e) {
            failures.incrementAndGet();
        }
    }

    int failures() {
        return failures.get();
    }
}
