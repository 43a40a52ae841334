package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsExchange;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import okhttp3.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests how the clients treat the JVM's default SSL context and proxy selector. */
@Isolated
class JvmSettingsTest {
    private final SSLContext originalContext = SSLContext.getDefault();
    private final ProxySelector originalProxySelector = ProxySelector.getDefault();

    JvmSettingsTest() throws Exception {}

    @AfterEach
    void restore() {
        SSLContext.setDefault(originalContext);
        ProxySelector.setDefault(originalProxySelector);
    }

    @Test
    @Tag("extended")
    void onlyJavaHttpClientUsesDefaultSslContext() throws Exception {
        Certificate certificate = Certificate.withNames("users", "127.0.0.1");
        SSLContext.setDefault(certificate.context());
        try (HttpInstance users = HttpInstance.secure("users", "u-1", certificate, exchange -> {
                    ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal();
                    HttpInstance.sendResponse(exchange, 200, "authenticated");
                });
                Rollcall rollcall = Rollcall.connect(
                        "static:users=" + users.instance().build().authority() + "?secure=true")) {
            for (String url : List.of(
                    "http://users/", "https://" + users.instance().build().authority())) {
                HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();

                assertThat(rollcall.javaHttpClient()
                                .send(request, BodyHandlers.ofString())
                                .body())
                        .isEqualTo("authenticated");
                assertThatThrownBy(() -> rollcall.httpClient()
                                .newCall(new Request.Builder().url(url).build())
                                .execute())
                        .hasStackTraceContaining(SSLHandshakeException.class.getName());
            }
        }
    }

    @Test
    void registryFailureNamesProxy() {
        try (HttpInstance proxy =
                HttpInstance.start("proxy", "p-1", exchange -> HttpInstance.sendResponse(exchange, 502, "no route"))) {
            int port = proxy.instance().build().port();
            ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", port)));

            try (Rollcall rollcall = Rollcall.builder()
                    .registry("http://discovery.test:8848")
                    .registryTimeout(Duration.ofMinutes(1))
                    .build()) {
                assertThatThrownBy(rollcall::services)
                        .isInstanceOf(RegistryException.class)
                        .hasMessageContainingAll(
                                "502", "the proxy 127.0.0.1:" + port, "add discovery.test to http.nonProxyHosts");
            }
        }
    }
}
