package io.rollcall.internal.http;

import static java.util.Objects.requireNonNull;

import io.rollcall.registry.security.Tls;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/**
 * OkHttp's usual TLS, prepared for the first call that needs it: reading all trusted certificates takes a quarter of a
 * process's first call. OkHttp indexes them when a client is built, so a second client is built then, which makes all
 * calls from there on.
 *
 * <p><em>Concurrency:</em> threadsafe. The second client is built once, under this object's monitor.
 */
final class LateTls implements X509TrustManager {
    private final Supplier<OkHttpClient> usual;
    private volatile OkHttpClient.@Nullable Builder settings;
    private volatile @Nullable OkHttpClient secure;

    /** @param usual builds a client whose TLS is wanted */
    LateTls(Supplier<OkHttpClient> usual) {
        this.usual = usual;
    }

    OkHttpClient.Builder addTo(OkHttpClient.Builder client) {
        return client.sslSocketFactory(Tls.of(LateTls::context, this).socketFactory(), this);
    }

    /** Only for callers that ask the client for its sockets: its calls have those of {@link #secure}. */
    private static SSLContext context() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The client with these settings, to which this was {@linkplain #addTo added}. */
    OkHttpClient client(OkHttpClient.Builder settings) {
        OkHttpClient client = new Client(settings);
        this.settings = settings;
        return client;
    }

    /** {@code chain} for a request that may need TLS. */
    static Interceptor.Chain preparedIn(Interceptor.Chain chain) {
        return chain.getX509TrustManagerOrNull() instanceof LateTls late
                ? chain.withSslSocketFactory(late.secure().sslSocketFactory(), late.trust())
                : chain;
    }

    private synchronized OkHttpClient secure() {
        OkHttpClient known = secure;
        if (known == null) {
            OkHttpClient tls = usual.get();
            known = requireNonNull(settings)
                    .sslSocketFactory(tls.sslSocketFactory(), requireNonNull(tls.x509TrustManager()))
                    .build();
            secure = known;
        }
        return known;
    }

    private X509TrustManager trust() {
        return requireNonNull(secure().x509TrustManager());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        trust().checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        trust().checkServerTrusted(chain, type);
    }

    /** None while the first client is built. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return settings == null ? new X509Certificate[0] : trust().getAcceptedIssuers();
    }

    private final class Client extends OkHttpClient {
        private Client(Builder settings) {
            super(settings);
        }

        @Override
        public Call newCall(Request request) {
            OkHttpClient known = request.isHttps() ? secure() : secure;
            Call call = known == null ? super.newCall(request) : known.newCall(request);
            call.tag(HedgedRequest.PlainClient.class, () -> HedgedRequest.PlainClient.TAG);
            return call;
        }

        @Override
        public Builder newBuilder() {
            return secure().newBuilder();
        }
    }
}
