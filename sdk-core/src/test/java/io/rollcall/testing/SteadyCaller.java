package io.rollcall.testing;

import io.rollcall.Rollcall;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** Calls a service every 10 ms until closed, and records the responding instances and failures. Thread-safe. */
public final class SteadyCaller implements AutoCloseable {
    private final OkHttpClient http;
    private final Request request;
    private final Set<String> respondingIds = ConcurrentHashMap.newKeySet();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /** Starts calling {@code service}, whose instances respond with their ids. */
    public SteadyCaller(Rollcall caller, String service) {
        this.http = caller.httpClient();
        this.request = new Request.Builder().url("http://" + service + "/").build();
        thread.scheduleWithFixedDelay(this::call, 0, 10, TimeUnit.MILLISECONDS);
    }

    private void call() {
        try (Response response = http.newCall(request).execute()) {
            respondingIds.add(response.body().string());
        } catch (IOException | RuntimeException e) {
            failures.add(e);
        }
    }

    /** Returns a live set of the ids of the instances that respond from now on. */
    public Set<String> servedFromNow() {
        respondingIds.clear();
        return respondingIds;
    }

    /** Returns the exceptions of the failed calls. */
    public List<Throwable> failures() {
        return failures;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
