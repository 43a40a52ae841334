package io.rollcall.internal.okhttp.request;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Headers;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a hedged attempt send the same request as the first attempt. Interceptors that were added to a balanced client
 * run for each attempt. For a hedged attempt, those interceptors run on another thread, where thread-local credentials
 * are missing.
 *
 * <p>The hedge therefore waits until the first attempt has sent its headers, and copies the changes that the
 * application interceptors made. Changes by network interceptors cannot be copied, because those interceptors run after
 * {@code ExchangeInterceptor}. If a network interceptor changes the headers, the call is not hedged.
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
public final class HedgedRequest extends EventListener {
    private static final Logger LOG = LoggerFactory.getLogger(HedgedRequest.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    /**
     * Matches the headers that a network interceptor may change without preventing hedging. The Host header and the
     * tracing headers are expected to differ between attempts.
     */
    private static final Pattern PER_ATTEMPT = Pattern.compile(
            "host|traceparent|tracestate|baggage|b3|x-b3-.*|uber-trace-id|x-datadog-.*|x-amzn-trace-id",
            Pattern.CASE_INSENSITIVE);

    private final Request first;
    private final CompletableFuture<Void> reproducible = new CompletableFuture<>();
    private volatile @Nullable Request intercepted;

    /**
     * Marks a call whose client has no interceptors after Rollcall's. The hedged attempt of such a call does not have
     * to wait for the first attempt's headers.
     */
    public enum PlainClient {
        TAG
    }

    /**
     * A call tag that holds a function to rewrite the request of an attempt. Only the first request is rewritten, not
     * the follow-up requests that an authenticator sends.
     */
    private record Rewriter(UnaryOperator<Request> rewrite, AtomicBoolean used) {}

    /**
     * Creates the hedging state of one call.
     *
     * @param first the request of the first attempt, before interceptors modify it
     */
    public HedgedRequest(Request first, Call caller) {
        this.first = first;
        if (caller.tag(PlainClient.class) != null) {
            reproducible.complete(null);
        }
    }

    /**
     * Returns the request to send, given the {@code request} that the application interceptors of {@code call}
     * produced.
     */
    public static Request toSend(Call call, Request request) {
        Rewriter rewriter = call.tag(Rewriter.class);
        return rewriter == null || rewriter.used().getAndSet(true)
                ? request
                : rewriter.rewrite().apply(request);
    }

    /**
     * Runs {@code hedge} as soon as the first attempt's request can be copied. If the request can never be copied,
     * {@code hedge} does not run.
     */
    public void whenReproducible(Runnable hedge) {
        reproducible.thenRun(hedge);
    }

    /** Adds hooks to the call of the first attempt, to record the request that the attempt sends. */
    public void observe(Call call) {
        call.addEventListener(this);
        rewrite(call, request -> {
            intercepted = request;
            return request;
        });
    }

    /**
     * Makes the call of the hedged attempt send the same path, query and headers as the first attempt. {@code own} is
     * the hedged attempt's request before interceptors modify it.
     */
    public void reproduce(Call call, Request own) {
        Request model = intercepted;
        if (model == null) {
            return;
        }
        Headers.Builder headers = model.headers().newBuilder();
        for (String name : differences(
                first.headers(),
                own.headers())) { // Keep the headers that Rollcall sets per attempt, such as the deadline header.
            headers.removeAll(name);
            own.headers(name).forEach(value -> headers.addUnsafeNonAscii(name, value));
        }
        rewrite(
                call,
                request -> request.newBuilder()
                        .url(request.url()
                                .newBuilder()
                                .encodedPath(model.url().encodedPath())
                                .encodedQuery(model.url().encodedQuery())
                                .build())
                        .headers(headers.build())
                        .build());
    }

    private static void rewrite(Call call, UnaryOperator<Request> rewrite) {
        call.tag(Rewriter.class, () -> new Rewriter(rewrite, new AtomicBoolean()));
    }

    @Override
    public void requestHeadersEnd(Call call, Request sent) {
        Request model = intercepted;
        if (model == null || reproducible.isDone()) {
            return;
        }
        Set<String> changed = differences(model.headers(), sent.headers());
        changed.removeIf(PER_ATTEMPT.asMatchPredicate());
        if (changed.isEmpty()) {
            reproducible.complete(null);
        } else if (!WARNED.getAndSet(true)) {
            LOG.warn(
                    "Calls to {} are not hedged, because a network interceptor changes the headers {}. Next: set"
                            + " these headers in an application interceptor.",
                    sent.url().host(),
                    changed);
        }
    }

    private static Set<String> differences(Headers one, Headers other) {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.addAll(one.names());
        names.addAll(other.names());
        names.removeIf(name -> one.values(name).equals(other.values(name)));
        return names;
    }
}
