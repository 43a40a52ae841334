package io.rollcall.ai;

import com.anthropic.core.RequestOptions;
import com.anthropic.core.http.Headers;
import com.anthropic.core.http.HttpClient;
import com.anthropic.core.http.HttpMethod;
import com.anthropic.core.http.HttpRequest;
import com.anthropic.core.http.HttpRequestBody;
import com.anthropic.core.http.HttpResponse;
import com.anthropic.core.http.Interceptor;
import com.anthropic.errors.AnthropicIoException;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP transport for anthropic-java that load-balances its requests through Rollcall. For example:
 *
 * <pre>{@code
 * AnthropicClient ai = AnthropicOkHttpClient.builder()
 *         .addInterceptor(AnthropicHttpClient.over(rollcall))
 *         .baseUrl("http://claude")
 *         .apiKey("none")
 *         .build();
 * }</pre>
 *
 * <p>Requests are sent in Anthropic's own API format, so Amazon Bedrock and Google Vertex AI are not supported.
 *
 * <p><em>Concurrency:</em> thread-safe.
 *
 * @since 0.1
 */
public final class AnthropicHttpClient implements HttpClient {
    private static final Set<HttpMethod> METHODS_WITHOUT_BODY =
            EnumSet.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.DELETE);

    private final OkHttpClient client;
    private final HttpClient originalTransport;

    private AnthropicHttpClient(OkHttpClient client, HttpClient originalTransport) {
        this.client = client;
        this.originalTransport = originalTransport;
    }

    /**
     * Returns an interceptor that replaces the transport of anthropic-java with {@link Models#httpClient}. Add this
     * interceptor last, because any interceptor that is added later receives no requests.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static Interceptor over(Rollcall rollcall) {
        OkHttpClient client = Models.httpClient(rollcall);
        return originalTransport -> new AnthropicHttpClient(client, originalTransport);
    }

    @Override
    public HttpResponse execute(HttpRequest request, RequestOptions options) {
        try {
            return new OkHttpResponse(newCall(request, options).execute());
        } catch (IOException e) {
            throw new AnthropicIoException("Request failed", e);
        } finally {
            request.body().ifPresent(HttpRequestBody::close);
        }
    }

    @Override
    public CompletableFuture<HttpResponse> executeAsync(HttpRequest request, RequestOptions options) {
        CompletableFuture<HttpResponse> future = new CompletableFuture<>();
        Call call = newCall(request, options);
        call.enqueue(new Callback() {
            @Override
            public void onResponse(Call call, Response response) {
                if (!future.complete(new OkHttpResponse(response))) {
                    response.close();
                }
            }

            @Override
            public void onFailure(Call call, IOException e) {
                future.completeExceptionally(new AnthropicIoException("Request failed", e));
            }
        });
        future.whenComplete((response, e) -> {
            if (e instanceof CancellationException) {
                call.cancel();
            }
            request.body().ifPresent(HttpRequestBody::close);
        });
        return future;
    }

    /** Closes the original transport. The balanced client stays open until its {@link Rollcall} is closed. */
    @Override
    public void close() {
        originalTransport.close();
    }

    private Call newCall(HttpRequest request, RequestOptions options) {
        OkHttpClient.Builder clientBuilder = client.newBuilder();
        options.timeout()
                .ifPresent(timeout -> clientBuilder
                        .readTimeout(timeout.read())
                        .writeTimeout(timeout.write())
                        .callTimeout(timeout.request()));
        HttpRequestBody body = request.body().orElse(null);
        Request.Builder requestBuilder = new Request.Builder()
                .url(request.url())
                .method(request.method().name(), body != null ? new Body(body) : emptyBodyFor(request));
        request.headers()
                .names()
                .forEach(
                        name -> request.headers().values(name).forEach(value -> requestBuilder.addHeader(name, value)));
        return clientBuilder.build().newCall(requestBuilder.build());
    }

    private static @Nullable RequestBody emptyBodyFor(HttpRequest request) {
        return METHODS_WITHOUT_BODY.contains(request.method()) ? null : RequestBody.EMPTY;
    }

    private static final class Body extends RequestBody {
        private final HttpRequestBody body;

        Body(HttpRequestBody body) {
            this.body = body;
        }

        @Override
        public @Nullable MediaType contentType() {
            String type = body.contentType();
            return type == null ? null : MediaType.parse(type);
        }

        @Override
        public long contentLength() {
            return body.contentLength();
        }

        @Override
        public boolean isOneShot() {
            return !body.repeatable();
        }

        @Override
        public void writeTo(BufferedSink sink) {
            body.writeTo(sink.outputStream());
        }
    }

    private record OkHttpResponse(Response response) implements HttpResponse {

        @Override
        public int statusCode() {
            return response.code();
        }

        @Override
        public Headers headers() {
            Headers.Builder headers = Headers.builder();
            response.headers().forEach(header -> headers.put(header.getFirst(), header.getSecond()));
            return headers.build();
        }

        @Override
        public InputStream body() {
            return response.body().byteStream();
        }

        @Override
        public void close() {
            response.close();
        }
    }
}
