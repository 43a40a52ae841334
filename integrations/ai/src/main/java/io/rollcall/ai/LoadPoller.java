package io.rollcall.ai;

import io.rollcall.DiscoveredService;
import io.rollcall.internal.call.CallTimer;
import io.rollcall.internal.okhttp.request.HttpRequestContext;
import io.rollcall.internal.okhttp.request.OnlyInstance;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Polls the load of one model server and reports that load to the load balancer. Polling runs in the background, and
 * stops one minute after the last inference request. vLLM and llama.cpp report their load at {@code /metrics}, and
 * llama.cpp also at {@code /slots}. Servers with neither endpoint are polled rarely.
 *
 * <p>If a server has no queued requests, the poller reports a load of 0. The load balancer then stops diverting that
 * server's conversations to other servers.
 *
 * <p>Each poll sends the credentials of the latest inference request. To protect the credentials, the poller follows no
 * redirects. A server is polled only if the inference request itself could be sent to that server.
 *
 * <p><em>Concurrency:</em> thread-safe. The polling task never runs concurrently with itself, but its HTTP requests may
 * overlap. Overlapping polls help with llama.cpp, which starts processing a waiting request only when the next request
 * arrives.
 */
final class LoadPoller implements Runnable, Callback {
    /**
     * The interval at which the last polled load is passed to the load balancer. The load balancer discards a load
     * after one second, so the same value is repeated between polls.
     */
    private static final long ROUND_MILLIS = 250;

    private static final int ROUNDS = 240;
    private static final int ROUNDS_PER_POLL = 2;
    private static final int ROUNDS_PER_RARE_POLL = 40;

    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_LOAD = 1_000_000;
    private static final int UNKNOWN = -1;
    /**
     * Some servers do not expose their queue length, so their load is estimated. The estimate never exceeds this value.
     */
    private static final int MAX_ESTIMATED_LOAD = 100;

    private static final Pattern SLOT = Pattern.compile("\"is_processing\":(true|false)");
    private static final Pattern RUNNING = metric("llamacpp:requests_processing|vllm:num_requests_running");
    private static final Pattern WAITING = metric("llamacpp:requests_deferred|vllm:num_requests_waiting");

    private final DiscoveredService service;
    private final OnlyInstance server;
    private final OkHttpClient client;
    private final Runnable end;
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger roundsUntilPoll = new AtomicInteger(1);
    private final CompletableFuture<?> known = new CompletableFuture<>();
    private volatile String page = "/metrics";
    /** The server is assumed to be fully loaded until it reports its load. */
    private volatile int load = MAX_ESTIMATED_LOAD;

    private volatile HttpRequestContext inference;

    /**
     * Creates a poller.
     *
     * @param end runs when there has been no inference request for one minute
     */
    LoadPoller(
            DiscoveredService service,
            ServiceInstance instance,
            HttpRequestContext inference,
            OkHttpClient client,
            Runnable end) {
        this.service = service;
        this.server = new OnlyInstance(instance);
        this.inference = inference;
        this.client = client.newBuilder().followRedirects(false).build();
        this.end = end;
    }

    /** Returns the servers that are currently eligible for the request. */
    static Stream<ServiceInstance> recipients(DiscoveredService service, HttpRequestContext inference) {
        return service.eligibleInstances(inference).stream().filter(server -> server.secure() || !inference.isSecure());
    }

    private static Pattern metric(String names) {
        return Pattern.compile("(?m)^(?:" + names + ")(?:\\{.*})? ([0-9]{1,6})");
    }

    /**
     * Records an inference request, and starts polling if necessary. Later polls use the credentials of this request.
     *
     * @param latest the request without its body
     * @return a future that completes when the first poll succeeds or fails
     */
    CompletableFuture<?> onRequest(HttpRequestContext latest) {
        inference = latest;
        if (rounds.getAndSet(ROUNDS) == 0) {
            run();
        }
        return known;
    }

    @Override
    public void run() {
        if (rounds.decrementAndGet() == 0) {
            end.run();
            return;
        }
        CallTimer.schedule(Duration.ofMillis(ROUND_MILLIS), client.dispatcher().executorService(), this);
        if (load != UNKNOWN) { // Reporting an unknown load would overwrite any load from response headers.
            report();
        }
        if (roundsUntilPoll.decrementAndGet() == 0) {
            roundsUntilPoll.set(ROUNDS_PER_POLL);
            sendPoll();
        }
    }

    private void report() {
        service.reportLoad(server.instance(), Math.max(0, load));
    }

    private void sendPoll() {
        HttpRequestContext latest = inference;
        if (recipients(service, latest).noneMatch(server.instance()::equals)) {
            load = UNKNOWN;
            known.complete(null);
            return;
        }
        Call call = client.newCall(poll(latest.request()));
        call.timeout().timeout(1, TimeUnit.SECONDS);
        call.enqueue(this);
    }

    /**
     * Builds the poll request. The request asks the server to close the connection, because some servers keep a thread
     * per connection.
     */
    private Request poll(Request inference) {
        String scheme = server.instance().secure() ? "https://" : "http://";
        return inference
                .newBuilder()
                .get()
                .url(scheme + inference.url().host() + page)
                .header("Connection", "close")
                .tag(OnlyInstance.class, server)
                .build();
    }

    @Override
    public void onResponse(Call call, Response response) {
        try (response) {
            int stated = load(response.peekBody(MAX_RESPONSE_BYTES).string(), load);
            if (stated == UNKNOWN && call.request().url().encodedPath().equals("/metrics")) {
                page = "/slots";
                sendPoll();
                return;
            }
            load = stated;
            if (load == UNKNOWN) {
                page = "/metrics";
                roundsUntilPoll.set(ROUNDS_PER_RARE_POLL);
            }
            report();
            known.complete(null);
        } catch (IOException e) {
            onFailure(call, e);
        }
    }

    @Override
    public void onFailure(Call call, IOException e) {
        // After a timeout, assume that all server threads are busy with inference.
        load = e instanceof InterruptedIOException ? Math.max(load, MAX_ESTIMATED_LOAD) : UNKNOWN;
        report();
        known.complete(null);
    }

    /**
     * Parses the load from a {@code /metrics} or {@code /slots} response. The load is 0 if no requests are queued.
     *
     * <p>If requests are queued, each running request counts twice. This raises the load of a full server far enough
     * that bounded-load hashing prefers a server with free capacity.
     *
     * <p>The {@code /slots} endpoint does not report the queue length, so the load is estimated. The estimate grows
     * with each poll that finds all slots busy.
     */
    static int load(String page, int before) {
        List<String> slots =
                SLOT.matcher(page).results().map(slot -> slot.group(1)).toList();
        if (!slots.isEmpty()) {
            return slots.contains("false") ? 0 : Math.min(MAX_ESTIMATED_LOAD, Math.max(0, before) + 2 * slots.size());
        }
        long waiting = sum(WAITING, page);
        if (waiting > 0) {
            return (int) Math.min(MAX_LOAD, 2 * sum(RUNNING, page) + waiting);
        }
        return RUNNING.matcher(page).find() ? 0 : UNKNOWN;
    }

    private static long sum(Pattern metric, String page) {
        return metric.matcher(page)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
    }
}
