package io.rollcall.spring.http;

import io.rollcall.Rollcall;
import java.util.Objects;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;

/** Applies Spring Boot's HTTP client settings to Rollcall's built-in client. */
final class ConfiguredClient {
    private ConfiguredClient() {}

    /** Returns a client that shares the connection pool and the lifecycle of {@link Rollcall#httpClient()}. */
    static OkHttpClient of(BalancedCalls calls, HttpClientSettings settings, ClientBundles bundles) {
        boolean isUsual = Stream.of(settings.connectTimeout(), settings.readTimeout(), settings.sslBundle())
                .allMatch(Objects::isNull);
        if (isUsual && settings.redirects() != HttpRedirects.DONT_FOLLOW) {
            return BuiltInHttpClient.of(calls);
        }
        OkHttpClient.Builder client =
                BuiltInHttpClient.withJvmTls(calls.rollcall()).newBuilder();
        if (settings.connectTimeout() != null) {
            client.connectTimeout(settings.connectTimeout());
        }
        if (settings.readTimeout() != null) {
            // With the JDK's client, Spring's read timeout also ends an upload that the server does not read.
            client.readTimeout(settings.readTimeout()).writeTimeout(settings.readTimeout());
        }
        if (settings.redirects() == HttpRedirects.DONT_FOLLOW) {
            client.followRedirects(false);
        }
        ClientBundles.Sockets sockets = bundles.of(settings.sslBundle());
        if (sockets != null) {
            client.sslSocketFactory(sockets.factory(), sockets.trust());
        }
        return BuiltInHttpClient.of(calls, client);
    }
}
