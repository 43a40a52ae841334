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

    private static final int MAX_IDLE_ROUNDS = 240;
    private static final int ROUNDS_PER_POLL = 2;
    private static final int ROUNDS_PER_RARE_POLL = 40;

    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_LOAD = 1_000_000;
    private static final int UNKNOWN_LOAD = -1;
    /**
     * Some servers do not expose their queue length, so their load is estimated. The estimate never exceeds this value.
     */
    private static final int MAX_ESTIMATED_LOAD = 100;

    private static final Pattern SLOT = Pattern.compile("\"is_processing\":(true|false)");
    private static final Pattern RUNNING_METRIC =
            metricPattern("llamacpp:requests_processing|vllm:num_requests_running");
    private static final Pattern WAITING_METRIC = metricPattern("llamacpp:requests_deferred|vllm:num_requests_waiting");

    private final DiscoveredService service;
    private final OnlyInstance server;
    private final OkHttpClient client;
    private final Runnable onIdle;
    private final AtomicInteger remainingRounds = new AtomicInteger();
    private final AtomicInteger roundsUntilPoll = new AtomicInteger(1);
    private final CompletableFuture<?> firstPoll = new CompletableFuture<>();
    private volatile String path = "/metrics";
    /** The server is assumed to be fully loaded until it reports its load. */
    private volatile int load = MAX_ESTIMATED_LOAD;

    private volatile HttpRequestContext latestContext;

    /**
     * Creates a poller.
     *
     * @param onIdle runs when there has been no inference request for one minute
     */
    LoadPoller(
            DiscoveredService service,
            ServiceInstance instance,
            HttpRequestContext context,
            OkHttpClient client,
            Runnable onIdle) {
        this.service = service;
        this.server = new OnlyInstance(instance);
        this.latestContext = context;
        this.client = client.newBuilder().followRedirects(false).build();
        this.onIdle = onIdle;
    }

    /** Returns the servers that are currently eligible for the request. */
    static Stream<ServiceInstance> eligibleServers(DiscoveredService service, HttpRequestContext context) {
        return service.eligibleInstances(context).stream().filter(server -> server.secure() || !context.isSecure());
    }

    private static Pattern metricPattern(String names) {
        return Pattern.compile("(?m)^(?:" + names + ")(?:\\{.*})? ([0-9]{1,6})");
    }

    /**
     * Records an inference request, and starts polling if necessary. Later polls use the credentials of this request.
     *
     * @param context the request without its body
     * @return a future that completes when the first poll succeeds or fails
     */
    CompletableFuture<?> onRequest(HttpRequestContext context) {
        latestContext = context;
        if (remainingRounds.getAndSet(MAX_IDLE_ROUNDS) == 0) {
            run();
        }
        return firstPoll;
    }

    @Override
    public void run() {
        if (remainingRounds.updateAndGet(rounds -> Math.max(0, rounds - 1)) == 0) {
            onIdle.run();
            return;
        }
        try {
            CallTimer.schedule(
                    Duration.ofMillis(ROUND_MILLIS), client.dispatcher().executorService(), this);
        } catch (OutOfMemoryError e) {
            remainingRounds.set(0); // The next request restarts the polls.
        }
        if (load != UNKNOWN_LOAD) { // Reporting an unknown load would overwrite any load from response headers.
            reportLoad();
        }
        if (roundsUntilPoll.decrementAndGet() == 0) {
            roundsUntilPoll.set(ROUNDS_PER_POLL);
            sendPoll();
        }
    }

    private void reportLoad() {
        service.reportLoad(server.instance(), Math.max(0, load));
    }

    private void sendPoll() {
        HttpRequestContext context = latestContext;
        if (eligibleServers(service, context).noneMatch(server.instance()::equals)) {
            load = UNKNOWN_LOAD;
            firstPoll.complete(null);
            return;
        }
        Call call = client.newCall(buildPollRequest(context.request()));
        call.timeout().timeout(1, TimeUnit.SECONDS);
        call.enqueue(this);
    }

    /**
     * Builds the poll request. The request asks the server to close the connection, because some servers keep a thread
     * per connection.
     */
    private Request buildPollRequest(Request inferenceRequest) {
        String scheme = server.instance().secure() ? "https://" : "http://";
        return inferenceRequest
                .newBuilder()
                .get()
                .url(scheme + inferenceRequest.url().host() + path)
                .header("Connection", "close")
                .tag(OnlyInstance.class, server)
                .build();
    }

    @Override
    public void onResponse(Call call, Response response) {
        try (response) {
            int reportedLoad = parseLoad(response.peekBody(MAX_RESPONSE_BYTES).string(), load);
            if (reportedLoad == UNKNOWN_LOAD
                    && call.request().url().encodedPath().equals("/metrics")) {
                path = "/slots";
                sendPoll();
                return;
            }
            load = reportedLoad;
            if (load == UNKNOWN_LOAD) {
                path = "/metrics";
                roundsUntilPoll.set(ROUNDS_PER_RARE_POLL);
            }
            reportLoad();
            firstPoll.complete(null);
        } catch (IOException e) {
            onFailure(call, e);
        }
    }

    @Override
    public void onFailure(Call call, IOException e) {
        // After a timeout, assume that all server threads are busy with inference.
        load = e instanceof InterruptedIOException ? Math.max(load, MAX_ESTIMATED_LOAD) : UNKNOWN_LOAD;
        reportLoad();
        firstPoll.complete(null);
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
    static int parseLoad(String body, int previousLoad) {
        List<String> slots =
                SLOT.matcher(body).results().map(slot -> slot.group(1)).toList();
        if (!slots.isEmpty()) {
            return slots.contains("false")
                    ? 0
                    : Math.min(MAX_ESTIMATED_LOAD, Math.max(0, previousLoad) + 2 * slots.size());
        }
        long waitingCount = sumMetric(WAITING_METRIC, body);
        if (waitingCount > 0) {
            return (int) Math.min(MAX_LOAD, 2 * sumMetric(RUNNING_METRIC, body) + waitingCount);
        }
        return RUNNING_METRIC.matcher(body).find() ? 0 : UNKNOWN_LOAD;
    }

    private static long sumMetric(Pattern metric, String body) {
        return metric.matcher(body)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
    }
}
