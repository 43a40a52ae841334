package io.rollcall.ai;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.http.Idempotency;
import io.rollcall.http.RefusedRequest;
import io.rollcall.internal.http.Cancellation;
import io.rollcall.internal.http.HttpRequestContext;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.CookieJar;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * Marks questions to models before they are balanced: with the key of their conversation, and as repeatable, since a
 * model that answers twice does no harm. Other requests, such as uploads, stay as they are.
 *
 * <p>The vendors' SDKs repeat failed requests by themselves, after a wait. So that attempts do not multiply, such a
 * repetition is not repeatable here, and a failure that came from several servers tells the SDK to give up. A refusal
 * by all servers (429, or 503 while they load a model) does not, unless they ask for a long wait: then a quota is
 * spent.
 */
record Questions(Rollcall rollcall, Map<ServiceInstance, ServerLoad> loads) implements Interceptor {
    /** How often the SDKs of OpenAI and Anthropic have sent a request before. */
    private static final String REPETITIONS = "X-Stainless-Retry-Count";
    /** What these SDKs obey. */
    private static final String SHOULD_RETRY = "X-Should-Retry";

    /** After a longer {@code Retry-After}, openai-java asks too early, and anthropic-java sleeps for hours. */
    private static final int LONGEST_WAIT_SECONDS = 8;

    private static final int MOST_SERVERS = 100;

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = chain.request();
        String conversation = conversation(request);
        if (conversation == null) {
            return chain.proceed(request);
        }
        HttpRequestContext routed = withoutBody(request, chain.getCookieJar());
        rollcall.serviceOf(request.url().uri())
                .ifPresent(service -> awaitLoads(service, routed, Cancellation.futureOf(chain.call())));
        Request.Builder question = request.newBuilder().tag(Questions.class, this);
        if (request.tag(RequestContext.class) == null) {
            question.tag(RequestContext.class, RequestContext.keyed(conversation));
        }
        if (request.header(Idempotency.KEY) == null && isFirst(request)) {
            question.header(Idempotency.KEY, UUID.randomUUID().toString());
        }
        Response response = chain.proceed(question.build());
        return isFinal(response)
                ? response.newBuilder().header(SHOULD_RETRY, "false").build()
                : response;
    }

    /** Drops the body, which may be large, and keeps what routes can match. */
    private static HttpRequestContext withoutBody(Request request, CookieJar cookies) throws IOException {
        RequestBody body = Objects.requireNonNull(request.body());
        Request dropped = request.newBuilder()
                .method(request.method(), new DroppedBody(body.contentType(), body.contentLength()))
                .build();
        return HttpRequestContext.of(dropped, cookies);
    }

    /**
     * While nothing is known of the servers' queues, as at the start or after a long pause, this waits for their pages:
     * not much longer than for the first one, as those of full servers may never come.
     *
     * @param end ends the wait of this caller
     */
    private void awaitLoads(DiscoveredService service, HttpRequestContext question, CompletableFuture<?> end) {
        service.ready()
                .thenCompose(known -> {
                    CompletableFuture<?>[] pages = ServerLoad.recipients(service, question)
                            .limit(MOST_SERVERS)
                            .map(server -> load(service, server, question).asked(question))
                            .toArray(CompletableFuture<?>[]::new);
                    CompletableFuture.anyOf(pages)
                            .thenRun(() -> end.completeOnTimeout(null, 300, TimeUnit.MILLISECONDS));
                    return CompletableFuture.allOf(pages);
                })
                .whenComplete((all, failure) -> end.complete(null));
        end.completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
    }

    private ServerLoad load(DiscoveredService service, ServiceInstance server, HttpRequestContext question) {
        return loads.computeIfAbsent(
                server,
                added -> new ServerLoad(service, added, question, rollcall.httpClient(), () -> loads.remove(added)));
    }

    /** For each attempt: a server that answers a question by 503 is full or loads its model, in whatever words. */
    static Response marked(Chain attempt) throws IOException {
        Response response = attempt.proceed(attempt.request());
        return response.code() == UNAVAILABLE && attempt.request().tag(Questions.class) != null
                ? response.newBuilder().header(RefusedRequest.HEADER, "true").build()
                : response;
    }

    private static boolean isFinal(Response response) {
        String wait = String.valueOf(response.header("Retry-After"));
        return switch (response.code()) {
            case TOO_MANY_REQUESTS, UNAVAILABLE ->
                wait.matches("[0-9]{1,9}") && Integer.parseInt(wait) > LONGEST_WAIT_SECONDS;
            case BAD_GATEWAY, GATEWAY_TIMEOUT -> true;
            default -> false;
        };
    }

    private static boolean isFirst(Request request) {
        String repetitions = request.header(REPETITIONS);
        return repetitions == null || repetitions.equals("0");
    }

    private @Nullable String conversation(Request request) throws IOException {
        RequestBody body = request.body();
        if (body == null || body.contentLength() < 0 || body.isOneShot() || !isJson(request, body)) {
            return null;
        }
        return rollcall.serviceOf(request.url().uri()).isEmpty() ? null : ConversationKey.of(body);
    }

    private static boolean isJson(Request request, RequestBody body) {
        String stated = request.header("Content-Type");
        MediaType type = body.contentType() != null || stated == null ? body.contentType() : MediaType.parse(stated);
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
