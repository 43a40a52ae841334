package io.rollcall.internal.http.jdk;

import io.rollcall.internal.http.DispatcherExecutor;
import io.rollcall.internal.http.SocketTimeouts;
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
 * A {@link HttpClient} for code that is written against the JDK's, whose calls are made by an OkHttp client that
 * balances: retries, deadlines, names in certificates and outcomes are the same for both.
 *
 * <p>What differs from the JDK's implementation: redirects, proxies, cookies, TLS, authentication and protocols are the
 * OkHttp client's, and {@link #sslContext()} is not known; a request's {@code version} is ignored; {@code GET} and
 * {@code HEAD} take no body; there are no push promises and no WebSocket builder. A body of unknown length is
 * replayable only up to 1 MiB.
 *
 * <p>Threadsafe. It owns nothing: it ends with the OkHttp client.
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

    /** A client that calls through {@code client}. */
    public static BalancedHttpClient over(OkHttpClient client) {
        return new BalancedHttpClient(client, null, false);
    }

    /** The same client for calls with these attributes and this key for routes, in addition to the request's own. */
    public BalancedHttpClient with(RequestContext context) {
        return new BalancedHttpClient(client, context, blocking);
    }

    /** Returns the same client for a caller that waits for each {@code sendAsync}, such as Spring's RestClient. */
    public BalancedHttpClient blocking() {
        return new BalancedHttpClient(client, context, true);
    }

    /** For code that wants to build a client: whatever it says, it gets this one. */
    public Builder asBuilder() {
        return (Builder) Proxy.newProxyInstance(
                BalancedHttpClient.class.getClassLoader(),
                new Class<?>[] {Builder.class},
                (builder, method, values) -> method.getReturnType() == Builder.class
                        ? builder
                        : method.getName().equals("build") ? this : method.invoke(this, values));
    }

    /**
     * Sends {@code request} and waits for the response, with the body that {@code handler} makes of it.
     *
     * @throws java.net.http.HttpTimeoutException if the request's timeout or one of the policy expires
     * @throws io.rollcall.http.ServiceCallException if a call to a service gets no response for another reason
     * @throws IOException if the call fails otherwise
     * @throws IllegalArgumentException if the request has a URL that is not http or https, or whose path OkHttp would
     *     shorten, or a body its method cannot have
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

    /** Sends {@code request} without waiting. Cancelling the future cancels the call. */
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

    /** The same as without {@code pushes}: nothing is pushed. */
    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
        return sendAsync(request, handler);
    }

    /** OkHttp resolves dot segments: the server would be asked for another resource than the application wrote. */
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
        // OkHttp rejects characters outside of ASCII. The JDK's client sends a question mark for each.
        headers.map()
                .forEach((name, values) -> values.forEach(value ->
                        builder.addHeader(name, NOT_ASCII.matcher(value).replaceAll("?"))));
        if (request.expectContinue()) {
            builder.header("Expect", "100-continue");
        }
    }

    /** Empty: cookies are the OkHttp client's. */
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

    /** The OkHttp client's own selector, for calls that are not to a service. */
    @Override
    public Optional<ProxySelector> proxy() {
        return Optional.of(client.proxySelector());
    }

    /**
     * Unknown: OkHttp only stores socket factories.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    public SSLContext sslContext() {
        throw new UnsupportedOperationException(
                "sslContext: not known. Next: take it from where the OkHttp client was built.");
    }

    /** The platform's defaults. */
    @Override
    public SSLParameters sslParameters() {
        return new SSLParameters();
    }

    /** Empty: authentication is the OkHttp client's. */
    @Override
    public Optional<Authenticator> authenticator() {
        return Optional.empty();
    }

    @Override
    public Version version() {
        return client.protocols().contains(Protocol.HTTP_2) ? Version.HTTP_2 : Version.HTTP_1_1;
    }

    /** The executor of the OkHttp client's dispatcher. */
    @Override
    public Optional<Executor> executor() {
        return Optional.of(DispatcherExecutor.threadsOf(client));
    }
}
