package io.rollcall.internal.okhttp.attempt;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.rollcall.internal.okhttp.TestedService;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import okhttp3.Cache;
import okhttp3.CertificatePinner;
import okhttp3.Cookie;
import okhttp3.CookieJar;
import okhttp3.HttpUrl;
import okhttp3.Interceptor.Chain;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests retries, which run as clones of the application's OkHttp call. */
class SeparateCallTest {
    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    static List<Arguments> settings() {
        HandshakeCertificates tls = new HandshakeCertificates.Builder().build();
        CertificatePinner pinner = new CertificatePinner.Builder()
                .add("example.com", "sha256/AAAA")
                .build();
        return List.of(
                setting("connect timeout", chain -> chain.withConnectTimeout(61, SECONDS), Chain::connectTimeoutMillis),
                setting("read timeout", chain -> chain.withReadTimeout(62, SECONDS), Chain::readTimeoutMillis),
                setting("write timeout", chain -> chain.withWriteTimeout(63, SECONDS), Chain::writeTimeoutMillis),
                setting("cache", chain -> chain.withCache(null), Chain::getCache),
                setting("cookie jar", chain -> chain.withCookieJar(new EmptyCookieJar()), Chain::getCookieJar),
                setting(
                        "authenticator",
                        chain -> chain.withAuthenticator((route, response) -> null),
                        Chain::getAuthenticator),
                setting(
                        "hostname verifier",
                        chain -> chain.withHostnameVerifier((host, session) -> false),
                        Chain::getHostnameVerifier),
                setting(
                        "TLS",
                        chain -> chain.withSslSocketFactory(tls.sslSocketFactory(), tls.trustManager()),
                        Chain::getSslSocketFactoryOrNull),
                setting(
                        "certificate pinner",
                        chain -> chain.withCertificatePinner(pinner),
                        chain -> chain.getCertificatePinner().getPins()));
    }

    private static Arguments setting(String name, UnaryOperator<Chain> setter, Function<Chain, Object> getter) {
        return argumentSet(name, setter, getter);
    }

    @ParameterizedTest
    @MethodSource("settings")
    void retryKeepsSettingOfInterceptor(
            UnaryOperator<Chain> setter, Function<Chain, Object> getter, @TempDir Path folder) throws IOException {
        users.start(503);
        users.start();
        List<Object> values = new ArrayList<>();
        try (Cache cache = new Cache(folder.toFile(), 10_000)) {
            OkHttpClient base = new OkHttpClient.Builder()
                    .cache(cache)
                    .addInterceptor(chain -> {
                        Chain configuredChain = setter.apply(chain);
                        values.add(getter.apply(configuredChain));
                        return configuredChain.proceed(chain.request());
                    })
                    .addNetworkInterceptor(chain -> {
                        values.add(getter.apply(chain));
                        return chain.proceed(chain.request());
                    })
                    .build();

            users.clients
                    .newBalancedClient(base)
                    .newCall(TestedService.request().build())
                    .execute()
                    .close();
        }

        assertThat(values).hasSize(3).containsOnly(values.get(0));
    }

    @Test
    void closesConnectionIfInterceptorThrowsDuringRetry() {
        users.start(503);
        users.start();
        List<Socket> sockets = new ArrayList<>();
        OkHttpClient client = users.client()
                .newBuilder()
                .addInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    if (response.isSuccessful()) {
                        throw new IllegalStateException("a bug");
                    }
                    return response;
                })
                .addNetworkInterceptor(chain -> {
                    sockets.add(chain.connection().socket());
                    return chain.proceed(chain.request());
                })
                .build();

        assertThatThrownBy(() -> client.newCall(TestedService.request().build()).execute())
                .hasMessage("a bug");
        assertThat(sockets.get(1).isClosed()).isTrue();
        assertThat(users.inFlight()).isZero();
    }

    private static final class EmptyCookieJar implements CookieJar {
        @Override
        public void saveFromResponse(HttpUrl url, List<Cookie> cookies) {}

        @Override
        public List<Cookie> loadForRequest(HttpUrl url) {
            return List.of();
        }
    }
}
