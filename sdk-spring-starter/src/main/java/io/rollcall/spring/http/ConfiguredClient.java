package io.rollcall.spring.http;

import io.rollcall.Rollcall;
import java.net.http.HttpClient;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.ssl.SslBundle;

/** Applies Spring Boot's HTTP client settings to Rollcall's built-in client. */
final class ConfiguredClient {
    private ConfiguredClient() {}

    /** Returns a client that shares the connection pool and the lifecycle of {@link Rollcall#httpClient()}. */
    static HttpClient of(BalancedCalls calls, HttpClientSettings settings) {
        boolean isUsual = Stream.of(settings.connectTimeout(), settings.readTimeout(), settings.sslBundle())
                .allMatch(Objects::isNull);
        if (isUsual && settings.redirects() != HttpRedirects.DONT_FOLLOW) {
            return BuiltInHttpClient.of(calls);
        }
        OkHttpClient.Builder client = calls.rollcall().httpClient().newBuilder();
        if (settings.connectTimeout() != null) {
            client.connectTimeout(settings.connectTimeout());
        }
        if (settings.readTimeout() != null) {
            client.readTimeout(settings.readTimeout());
        }
        if (settings.redirects() == HttpRedirects.DONT_FOLLOW) {
            client.followRedirects(false);
        }
        tls(settings.sslBundle(), client);
        return BuiltInHttpClient.of(calls, client);
    }

    private static void tls(@Nullable SslBundle bundle, OkHttpClient.Builder client) {
        if (bundle != null) {
            Stream.of(bundle.getManagers().getTrustManagers())
                    .filter(X509TrustManager.class::isInstance)
                    .map(X509TrustManager.class::cast)
                    .forEach(trust ->
                            client.sslSocketFactory(bundle.createSslContext().getSocketFactory(), trust));
        }
    }
}
