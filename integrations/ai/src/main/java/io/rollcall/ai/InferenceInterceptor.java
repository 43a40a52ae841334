package io.rollcall.ai;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.call.CallTimer;
import io.rollcall.internal.okhttp.caller.Cancellation;
import io.rollcall.internal.okhttp.request.HttpRequestContext;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import okhttp3.CookieJar;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * Prepares inference requests for load balancing. Each request gets a hash key that identifies its conversation. Each
 * request is also marked as idempotent, because running an inference twice has no side effects. Other requests, such as
 * uploads, are not changed.
 *
 * <p>The OpenAI and Anthropic SDKs have their own retries, and Rollcall could retry each of those attempts again. To
 * keep the number of attempts low, this interceptor marks only the SDK's first attempt as idempotent.
 *
 * <p>After a 502 or 504 response, the interceptor adds a header that tells the SDK not to retry. After a 429 or 503
 * response, the header is added only if {@code Retry-After} is long. A long delay indicates an exhausted quota.
 */
record InferenceInterceptor(Rollcall rollcall, Map<ServiceInstance, LoadPoller> pollers) implements Interceptor {
    /** The header in which the OpenAI and Anthropic SDKs send their retry count. */
    private static final String RETRY_COUNT_HEADER = "X-Stainless-Retry-Count";
    /** The response header that tells the OpenAI and Anthropic SDKs whether to retry. */
    private static final String SHOULD_RETRY_HEADER = "X-Should-Retry";

    /**
     * If {@code Retry-After} exceeds this value, the AI SDK is told not to retry. With such a delay, openai-java would
     * retry too early, and anthropic-java might sleep for hours.
     */
    private static final int MAX_RETRY_AFTER_SECONDS = 8;

    private static final int MAX_POLLED_SERVERS = 100;

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = chain.request();
        String conversationKey = computeConversationKey(request);
        if (conversationKey == null) {
            return chain.proceed(request);
        }
        HttpRequestContext context = withoutBody(request, chain.getCookieJar());
        rollcall.serviceOf(request.url().uri())
                .ifPresent(service -> awaitLoads(service, context, Cancellation.futureOf(chain.call())));
        Request.Builder builder = request.newBuilder().tag(InferenceInterceptor.class, this);
        if (request.tag(RequestContext.class) == null) {
            builder.tag(RequestContext.class, RequestContext.keyed(conversationKey));
        }
        if (request.header(RollcallHeaders.IDEMPOTENCY_KEY) == null && isFirstAttempt(request)) {
            builder.header(RollcallHeaders.IDEMPOTENCY_KEY, UUID.randomUUID().toString());
        }
        Response response = chain.proceed(builder.build());
        return isFinal(response)
                ? response.newBuilder().header(SHOULD_RETRY_HEADER, "false").build()
                : response;
    }

    /** Returns the routing attributes of the request without retaining its body, which may be large. */
    private static HttpRequestContext withoutBody(Request request, CookieJar cookies) throws IOException {
        RequestBody body = Objects.requireNonNull(request.body());
        Request strippedRequest = request.newBuilder()
                .method(request.method(), new DroppedBody(body.contentType(), body.contentLength()))
                .build();
        return HttpRequestContext.of(strippedRequest, cookies);
    }

    /**
     * Waits until the model servers have reported their load. The load is unknown at startup and after a long idle
     * period. An overloaded server may never report. After the first server has reported, this method therefore waits
     * at most 300 ms more.
     *
     * @param stopSignal completes when this caller should stop waiting
     */
    private void awaitLoads(DiscoveredService service, HttpRequestContext context, CompletableFuture<?> stopSignal) {
        service.ready()
                .thenCompose(snapshot -> {
                    CompletableFuture<?>[] reports = LoadPoller.eligibleServers(service, context)
                            .limit(MAX_POLLED_SERVERS)
                            .map(server ->
                                    getOrCreatePoller(service, server, context).onRequest(context))
                            .toArray(CompletableFuture<?>[]::new);
                    CompletableFuture.anyOf(reports)
                            .thenRun(() -> CallTimer.completeAfter(stopSignal, Duration.ofMillis(300)));
                    return CompletableFuture.allOf(reports);
                })
                .whenComplete((ignored, failure) -> stopSignal.complete(null));
        CallTimer.completeAfter(stopSignal, Duration.ofSeconds(2));
        stopSignal.join();
    }

    private LoadPoller getOrCreatePoller(
            DiscoveredService service, ServiceInstance server, HttpRequestContext context) {
        return pollers.computeIfAbsent(
                server,
                instance -> new LoadPoller(
                        service, instance, context, rollcall.httpClient(), () -> pollers.remove(instance)));
    }

    /**
     * Adds a header to a 429 or 503 response, which tells Rollcall that the server did not process the inference
     * request. Model servers send these statuses when they are overloaded or still loading the model.
     */
    static Response markRejection(Chain chain) throws IOException {
        Response response = chain.proceed(chain.request());
        return (response.code() == UNAVAILABLE || response.code() == TOO_MANY_REQUESTS)
                        && chain.request().tag(InferenceInterceptor.class) != null
                ? response.newBuilder().header(RollcallHeaders.REFUSED, "true").build()
                : response;
    }

    private static boolean isFinal(Response response) {
        String retryAfter = String.valueOf(response.header("Retry-After"));
        return switch (response.code()) {
            case TOO_MANY_REQUESTS, UNAVAILABLE ->
                retryAfter.matches("[0-9]{1,9}") && Integer.parseInt(retryAfter) > MAX_RETRY_AFTER_SECONDS;
            case BAD_GATEWAY, GATEWAY_TIMEOUT -> true;
            default -> false;
        };
    }

    private static boolean isFirstAttempt(Request request) {
        String retries = request.header(RETRY_COUNT_HEADER);
        return retries == null || retries.equals("0");
    }

    private @Nullable String computeConversationKey(Request request) throws IOException {
        RequestBody body = request.body();
        if (body == null || body.contentLength() < 0 || body.isOneShot() || !isJson(request, body)) {
            return null;
        }
        return rollcall.serviceOf(request.url().uri()).isEmpty() ? null : ConversationKey.of(body);
    }

    private static boolean isJson(Request request, RequestBody body) {
        String header = request.header("Content-Type");
        MediaType type = body.contentType() != null || header == null ? body.contentType() : MediaType.parse(header);
        return type != null && type.subtype().equals("json");
    }

    private static final class DroppedBody extends RequestBody {
        private final @Nullable MediaType type;
        private final long length;

        DroppedBody(@Nullable MediaType type, long length) {
            this.type = type;
            this.length = length;
        }

        @Override
        public @Nullable MediaType contentType() {
            return type;
        }

        @Override
        public long contentLength() {
            return length;
        }

        @Override
        public void writeTo(BufferedSink sink) {
            throw new IllegalStateException("This body only describes a request for routes.");
        }
    }
}
