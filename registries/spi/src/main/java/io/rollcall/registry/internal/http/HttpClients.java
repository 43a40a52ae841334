package io.rollcall.registry.internal.http;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.proxy.ProxyRejections;
import io.rollcall.registry.security.Tls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;

/**
 * The HTTP client of a backend, with the context's time limits and TLS. It does not follow redirects, because they
 * would receive the credentials. Threadsafe.
 */
public final class HttpClients {
    private static final int MAX_IDLE = 32;
    /**
     * The timeouts of a whole request, which includes the time in which this process loads its classes, or does not run
     * at all. A new JVM with a seventh of a processor needs several.
     */
    private static final int LONGEST = 5;

    private HttpClients() {}

    /**
     * A builder with its own connections. The backend must add credentials.
     *
     * @param api any URL of the registry: without HTTPS, the client is built without TLS, which saves the time to read
     *     the JVM's trusted certificates
     */
    public static OkHttpClient.Builder builder(BackendContext context, HttpUrl api) {
        Duration timeout = context.requestTimeout();
        OkHttpClient.Builder builder = new OkHttpClient.Builder()
                .addInterceptor(new Interruptions())
                .addInterceptor(new ProxyRejections())
                .connectionPool(new ConnectionPool(MAX_IDLE, 1, TimeUnit.MINUTES))
                .callTimeout(timeout.multipliedBy(LONGEST))
                .connectTimeout(timeout)
                .readTimeout(timeout)
                .writeTimeout(timeout)
                .followRedirects(false);
        if (!api.isHttps()) {
            return builder.connectionSpecs(List.of(ConnectionSpec.CLEARTEXT));
        }
        Tls tls = context.tls();
        return tls == null ? builder : builder.sslSocketFactory(tls.socketFactory(), tls.trustManager());
    }
}
