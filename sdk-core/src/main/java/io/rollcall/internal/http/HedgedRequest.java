package io.rollcall.internal.http;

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
 * Makes a hedge send the same request as the first attempt. Interceptors that were added to a balanced client run for
 * each attempt, and a hedge runs them on another thread, where they do not find the caller's credentials.
 *
 * <p>So the hedge waits until the first attempt has sent its headers, and takes over what the application interceptors
 * made of them. Network interceptors run after {@link InstanceExchange} and cannot be corrected. If they change the
 * headers, there is no hedge.
 *
 * <p><em>Concurrency:</em> threadsafe.
 */
final class HedgedRequest extends EventListener {
    private static final Logger LOG = LoggerFactory.getLogger(HedgedRequest.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    /** Headers that network interceptors set differently for each attempt: the address, and those of tracers. */
    private static final Pattern PER_ATTEMPT = Pattern.compile(
            "host|traceparent|tracestate|baggage|b3|x-b3-.*|uber-trace-id|x-datadog-.*|x-amzn-trace-id",
            Pattern.CASE_INSENSITIVE);

    private final Request first;
    private final CompletableFuture<Void> reproducible = new CompletableFuture<>();
    private volatile @Nullable Request intercepted;

    /** The tag of a call from a client that has no interceptors below Rollcall's. Its hedge need not wait. */
    enum PlainClient {
        TAG
    }

    /** The tag of an attempt's call. It applies only to the first request, not to an authenticator's follow-ups. */
    private record Rewriter(UnaryOperator<Request> rewrite, AtomicBoolean used) {}

    /** @param first the first attempt's request, before the interceptors */
    HedgedRequest(Request first, Call caller) {
        this.first = first;
        if (caller.tag(PlainClient.class) != null) {
            reproducible.complete(null);
        }
    }

    /**
     * Returns the request that {@code call} sends, after its application interceptors have produced {@code request}.
     */
    static Request toSend(Call call, Request request) {
        Rewriter rewriter = call.tag(Rewriter.class);
        return rewriter == null || rewriter.used().getAndSet(true)
                ? request
                : rewriter.rewrite().apply(request);
    }

    /** Runs {@code hedge} as soon as the first attempt's request can be reproduced, which may be never. */
    void whenReproducible(Runnable hedge) {
        reproducible.thenRun(hedge);
    }

    /** Prepares the call of the first attempt. */
    void observe(Call call) {
        call.addEventListener(this);
        rewrite(call, request -> {
            intercepted = request;
            return request;
        });
    }

    /** Prepares the call of the hedge, whose request was {@code own} before the interceptors. */
    void reproduce(Call call, Request own) {
        Request model = intercepted;
        if (model == null) {
            return;
        }
        Headers.Builder headers = model.headers().newBuilder();
        for (String name : differences(first.headers(), own.headers())) { // Such as the deadline.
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
