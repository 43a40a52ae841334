package io.rollcall.ai;

import io.rollcall.DiscoveredService;
import io.rollcall.internal.http.HttpRequestContext;
import io.rollcall.internal.http.OnlyInstance;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.InterruptedIOException;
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
 * Asks one server how many requests it has, and reports that to the balancer: in the background, from a question until
 * a minute after the last one. vLLM and llama.cpp tell it at {@code /metrics}, llama.cpp also at {@code /slots}; others
 * are seldom asked. Without a queue, only this caller's own calls count, so that conversations return to their server.
 *
 * <p>A poll carries the credentials of the latest question. So it is sent only while the server could receive that
 * question itself, and it follows no redirect.
 *
 * <p><em>Concurrency:</em> threadsafe. There is one round at a time. Requests to the server may overlap: llama.cpp's
 * begins with one that has waited when the next one comes.
 */
final class ServerLoad implements Runnable, Callback {
    /** The balancer forgets a report after a second, however long the next answer takes. */
    private static final long ROUND_MILLIS = 250;

    private static final int ROUNDS = 240;
    private static final int OFTEN = 2;
    private static final int SELDOM = 40;

    private static final int LONGEST_PAGE = 1 << 20;
    private static final int MOST = 1_000_000;
    private static final int UNKNOWN = -1;
    /** Where a queue can only be guessed. */
    private static final int MOST_GUESSED = 100;

    private static final Pattern SLOT = Pattern.compile("\"is_processing\":(true|false)");
    private static final Pattern RUNNING = metric("llamacpp:requests_processing|vllm:num_requests_running");
    private static final Pattern WAITING = metric("llamacpp:requests_deferred|vllm:num_requests_waiting");

    private final DiscoveredService service;
    private final OnlyInstance server;
    private final OkHttpClient client;
    private final Runnable end;
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger pause = new AtomicInteger(1);
    private final CompletableFuture<?> known = new CompletableFuture<>();
    private volatile String page = "/metrics";
    /** Full, until the server says something else. */
    private volatile int load = MOST_GUESSED;

    private volatile HttpRequestContext question;

    /** @param end runs when nobody has asked for a minute */
    ServerLoad(
            DiscoveredService service,
            ServiceInstance instance,
            HttpRequestContext question,
            OkHttpClient client,
            Runnable end) {
        this.service = service;
        this.server = new OnlyInstance(instance);
        this.question = question;
        this.client = client.newBuilder().followRedirects(false).build();
        this.end = end;
    }

    /** Returns the servers that could receive {@code question} now. */
    static Stream<ServiceInstance> recipients(DiscoveredService service, HttpRequestContext question) {
        return service.eligibleInstances(question).stream().filter(server -> server.secure() || !question.isSecure());
    }

    private static Pattern metric(String names) {
        return Pattern.compile("(?m)^(?:" + names + ")(?:\\{.*})? ([0-9]{1,6})");
    }

    /**
     * A question is asked, whose credentials are good for the page, too.
     *
     * @param latest the question's request without its body
     * @return completes when the server has told its load for the first time, or does not
     */
    CompletableFuture<?> asked(HttpRequestContext latest) {
        question = latest;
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
        CompletableFuture.delayedExecutor(
                        ROUND_MILLIS, TimeUnit.MILLISECONDS, client.dispatcher().executorService())
                .execute(this);
        if (load != UNKNOWN) { // Otherwise the server's answers may tell it.
            report();
        }
        if (pause.decrementAndGet() == 0) {
            pause.set(OFTEN);
            ask();
        }
    }

    private void report() {
        service.reportedLoad(server.instance(), Math.max(0, load));
    }

    private void ask() {
        HttpRequestContext latest = question;
        if (recipients(service, latest).noneMatch(server.instance()::equals)) {
            load = UNKNOWN;
            known.complete(null);
            return;
        }
        Call call = client.newCall(poll(latest.request()));
        call.timeout().timeout(1, TimeUnit.SECONDS);
        call.enqueue(this);
    }

    /** Over a connection that ends with it: some servers keep a thread for each. */
    private Request poll(Request question) {
        String scheme = server.instance().secure() ? "https://" : "http://";
        return question.newBuilder()
                .get()
                .url(scheme + question.url().host() + page)
                .header("Connection", "close")
                .tag(OnlyInstance.class, server)
                .build();
    }

    @Override
    public void onResponse(Call call, Response response) {
        try (response) {
            int stated = load(response.peekBody(LONGEST_PAGE).string(), load);
            if (stated == UNKNOWN && call.request().url().encodedPath().equals("/metrics")) {
                page = "/slots";
                ask();
                return;
            }
            load = stated;
            if (load == UNKNOWN) {
                page = "/metrics";
                pause.set(SELDOM);
            }
            report();
            known.complete(null);
        } catch (IOException e) {
            onFailure(call, e);
        }
    }

    @Override
    public void onFailure(Call call, IOException e) {
        // All its threads may wait for the model.
        load = e instanceof InterruptedIOException ? Math.max(load, MOST_GUESSED) : UNKNOWN;
        report();
        known.complete(null);
    }

    /**
     * The load that a page states, 0 without a queue. Running requests count twice: then bounded loads pass a full
     * server over as long as another one has a place. Slots tell of no queue, but the longer all are taken, the longer
     * it probably is.
     */
    static int load(String page, int before) {
        List<String> slots =
                SLOT.matcher(page).results().map(slot -> slot.group(1)).toList();
        if (!slots.isEmpty()) {
            return slots.contains("false") ? 0 : Math.min(MOST_GUESSED, Math.max(0, before) + 2 * slots.size());
        }
        long waiting = sum(WAITING, page);
        return waiting > 0
                ? (int) Math.min(MOST, 2 * sum(RUNNING, page) + waiting)
                : RUNNING.matcher(page).find() ? 0 : UNKNOWN;
    }

    private static long sum(Pattern metric, String page) {
        return metric.matcher(page)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
    }
}
