package io.rollcall.internal.jdkclient;

import io.rollcall.internal.okhttp.caller.DispatcherExecutor;
import io.rollcall.internal.okhttp.socket.SocketTimeouts;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/**
 * An implementation of the JDK's {@link HttpClient} that delegates to a load-balancing OkHttp client. Retries,
 * deadlines, certificate checks and outcomes work as they do with OkHttp.
 *
 * <p>This client differs from the JDK's implementation as follows:
 *
 * <ul>
 *   <li>The OkHttp client controls redirects, proxies, cookies, TLS, authentication and protocols.
 *   <li>{@link #sslContext()}, push promises and WebSockets are not supported.
 *   <li>A request's {@code version} is ignored.
 *   <li>{@code GET} and {@code HEAD} requests cannot have a body.
 *   <li>A body of unknown length is replayable only up to 1 MiB.
 * </ul>
 *
 * <p>This class is thread-safe. It has no resources of its own, and stays usable until the OkHttp client is closed.
 */
public final class BalancedHttpClient extends HttpClient {
    private static final Pattern DOT_SEGMENT = Pattern.compile("/(\\.|%2[eE]){1,2}(/|$)");

    private static final Pattern NOT_ASCII = Pattern.compile("[^\\t\\x20-\\x7e]");

    private final OkHttpClient client;
    private final @Nullable RequestContext context;
    private final boolean blocking;

    private BalancedHttpClient(OkHttpClient client, @Nullable RequestContext context, boolean blocking) {
        this.blocking = blocking;
        this.client = client;
        this.context = context;
    }

    /** Returns a client that delegates to {@code client}. */
    public static BalancedHttpClient over(OkHttpClient client) {
        return new BalancedHttpClient(client, null, false);
    }

    /**
     * Returns a copy of this client that adds the routing attributes and hash key of {@code context} to each request.
     */
    public BalancedHttpClient with(RequestContext context) {
        return new BalancedHttpClient(client, context, blocking);
    }

    /**
     * Returns a copy of this client for callers that call {@code sendAsync} and immediately block on the result.
     * Spring's RestClient is such a caller.
     */
    public BalancedHttpClient blocking() {
        return new BalancedHttpClient(client, context, true);
    }

    /**
     * Returns a builder for APIs that accept only a builder. The builder ignores all settings, and its {@code build}
     * method returns this client.
     */
    public Builder asBuilder() {
        return (Builder) Proxy.newProxyInstance(
                BalancedHttpClient.class.getClassLoader(),
                new Class<?>[] {Builder.class},
                (builder, method, values) -> method.getReturnType() == Builder.class
                        ? builder
                        : method.getName().equals("build") ? this : method.invoke(this, values));
    }

    /**
     * Sends {@code request} and blocks until the response is available.
     *
     * @throws java.net.http.HttpTimeoutException if the request's timeout or a timeout of the policy expires
     * @throws io.rollcall.http.ServiceCallException if a call to a service gets no response for another reason
     * @throws IOException if any other I/O error occurs
     * @throws IllegalArgumentException if the URL is not http or https, the path contains {@code .} or {@code ..}
     *     segments, or the method does not allow a body
     */
    @Override
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<T>> response = blocking().sendAsync(request, handler);
        try {
            return response.get();
        } catch (InterruptedException e) {
            response.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            throw JdkFailures.toThrow(e.getCause());
        }
    }

    /** Sends {@code request} asynchronously. Cancelling the future cancels the call. */
    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> handler) {
        Request.Builder builder = new Request.Builder()
                .url(checked(request.uri()).toString())
                .method(request.method(), PublishedBody.of(request))
                .tag(SocketTimeouts.Unlimited.class, SocketTimeouts.Unlimited.BY_DEFAULT)
                .tag(DispatcherExecutor.Blocking.class, blocking ? DispatcherExecutor.Blocking.CALLER : null);
        headers(request, builder);
        if (context != null) {
            builder.tag(RequestContext.class, context);
        }
        Exchange<T> exchange =
                new Exchange<>(client.newCall(builder.build()), request, handler, DispatcherExecutor.threadsOf(client));
        exchange.start();
        return exchange;
    }

    /** Sends {@code request} asynchronously. {@code pushes} is ignored, because push promises are not supported. */
    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
        return sendAsync(request, handler);
    }

    /**
     * Rejects paths with dot segments. OkHttp would normalize them and request a different path than the application
     * specified.
     */
    private static URI checked(URI uri) {
        String path = uri.getRawPath();
        if (path != null && DOT_SEGMENT.matcher(path).find()) {
            throw new IllegalArgumentException(
                    "uri: the path " + path
                            + " (expected: no segments . and .., which OkHttp cannot send). Next: remove them, as URI.normalize() does.");
        }
        return uri;
    }

    private static void headers(HttpRequest request, Request.Builder builder) {
        HttpHeaders headers = request.headers();
        // OkHttp rejects non-ASCII characters. The JDK's client replaces each of them with a question mark.
        headers.map()
                .forEach((name, values) -> values.forEach(value ->
                        builder.addHeader(name, NOT_ASCII.matcher(value).replaceAll("?"))));
        if (request.expectContinue()) {
            builder.header("Expect", "100-continue");
        }
    }

    /** Returns empty, because the OkHttp client handles cookies. */
    @Override
    public Optional<CookieHandler> cookieHandler() {
        return Optional.empty();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        int millis = client.connectTimeoutMillis();
        return millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    @Override
    public Redirect followRedirects() {
        if (!client.followRedirects()) {
            return Redirect.NEVER;
        }
        return client.followSslRedirects() ? Redirect.ALWAYS : Redirect.NORMAL;
    }

    /** Returns the OkHttp client's proxy selector, which applies to hosts that are not services. */
    @Override
    public Optional<ProxySelector> proxy() {
        return Optional.of(client.proxySelector());
    }

    /**
     * Not supported, because OkHttp does not store the SSL context.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    public SSLContext sslContext() {
        throw new UnsupportedOperationException(
                "sslContext() is not supported. Next: use the SSLContext that the OkHttp client was built with.");
    }

    /** Returns default SSL parameters. */
    @Override
    public SSLParameters sslParameters() {
        return new SSLParameters();
    }

    /** Returns empty, because the OkHttp client handles authentication. */
    @Override
    public Optional<Authenticator> authenticator() {
        return Optional.empty();
    }

    @Override
    public Version version() {
        return client.protocols().contains(Protocol.HTTP_2) ? Version.HTTP_2 : Version.HTTP_1_1;
    }

    /** Returns the executor of the OkHttp client's dispatcher. */
    @Override
    public Optional<Executor> executor() {
        return Optional.of(DispatcherExecutor.threadsOf(client));
    }
}
