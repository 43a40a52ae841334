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
    private final AtomicInteger failed = new AtomicInteger();
    private volatile List<ServiceInstance> list = List.of();

    void fetch(DiscoveredService service) {
        list = service.instances();
    }

    void call() {
        List<ServiceInstance> known = list;
        String instance = known.get(calls.getAndIncrement() % known.size()).authority();
        Request request = new Request.Builder().url("http://" + instance + "/").build();
        try {
            http.newCall(request).execute().close();
        } catch (IOException e) {
            failed.incrementAndGet();
        }
    }

    int failed() {
        return failed.get();
    }
}
