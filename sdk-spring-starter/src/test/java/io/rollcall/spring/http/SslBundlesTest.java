package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsExchange;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.StringUtils;
import org.springframework.web.client.RestClient;

/** Tests which SSL bundle the injected built-in clients use. */
class SslBundlesTest {
    private static final List<String> ALL_ANONYMOUS = List.of("anonymous", "anonymous", "anonymous");
    private static final List<String> ALL_AUTHENTICATED = List.of("authenticated", "authenticated", "authenticated");

    private final Certificate usersCertificate = Certificate.shared("users.prod.internal");
    private final Certificate partnerCertificate = Certificate.shared("127.0.0.1");
    private final HttpInstance users = start(usersCertificate);
    private final HttpInstance partner = start(partnerCertificate);
    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallHttpClientsAutoConfiguration.OwnClients.class,
                    RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                    HttpClientAutoConfiguration.class))
            .withBean(DefaultSslBundleRegistry.class, () -> bundles)
            .withBean(Clients.class)
            .withPropertyValues("rollcall.registry=static:users="
                    + users.instance().build().authority() + "?secure=true&tls.name=billing");

    record Clients(
            @RollcallBalanced RestClient.Builder rest,
            @RollcallBalanced OkHttpClient okHttp,
            @RollcallBalanced HttpClient jdk) {

        List<String> get(String url) throws Exception {
            try (Response response =
                    okHttp.newCall(new Request.Builder().url(url).build()).execute()) {
                return Arrays.asList(
                        response.body().string(),
                        rest.build().get().uri(url).retrieve().body(String.class),
                        jdk.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
                                .body());
            }
        }
    }

    @AfterEach
    void stop() {
        users.close();
        partner.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.http.clients.ssl.bundle", "rollcall.service-tls.bundle"})
    @Tag("extended")
    void allClientsFollowReloadOfBundle(String property) {
        bundles.registerBundle("services", bundle(usersCertificate, false));

        app.withPropertyValues(property + "=services", "rollcall.service-tls.expected-name={service}.prod.internal")
                .run(context -> {
                    Clients clients = context.getBean(Clients.class);
                    assertThat(clients.get("https://users/")).isEqualTo(ALL_ANONYMOUS);

                    bundles.updateBundle("services", bundle(usersCertificate, true));

                    assertThat(clients.get("https://users/")).isEqualTo(ALL_AUTHENTICATED);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.http.clients.ssl.bundle", "rollcall.service-tls.bundle"})
    void connectionUsesProtocolAndCipherOfBundle(String property) {
        String cipher = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        SslOptions options = SslOptions.of(new String[] {"UNKNOWN", cipher}, new String[] {"TLSv1.2"});
        bundles.registerBundle(
                "services", SslBundle.of(bundle(usersCertificate, false).getStores(), null, options));

        app.withPropertyValues(property + "=services", "rollcall.service-tls.expected-name={service}.prod.internal")
                .run(context -> {
                    Request request =
                            new Request.Builder().url("https://users/").build();
                    try (Response response = context.getBean(Clients.class)
                            .okHttp()
                            .newCall(request)
                            .execute()) {
                        assertThat(response.handshake().tlsVersion().javaName()).isEqualTo("TLSv1.2");
                        assertThat(response.handshake().cipherSuite().javaName())
                                .isEqualTo(cipher);
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({"ECDHE-ECDSA-AES128-GCM-SHA256, false", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384, false", "'', true"})
    void startsOnlyIfOptionsAllowSomeConnection(String ciphers, boolean starts) {
        SslOptions options = SslOptions.of(StringUtils.commaDelimitedListToStringArray(ciphers), null);
        bundles.registerBundle(
                "services", SslBundle.of(bundle(usersCertificate, false).getStores(), null, options));

        app.withPropertyValues("rollcall.service-tls.bundle=services").run(context -> {
            if (starts) {
                assertThat(context).hasNotFailed();
            } else {
                assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("by its Java name")
                        .hasStackTraceContaining(ciphers);
            }
        });
    }

    @Test
    void serviceBundleOverridesBootsBundleOnlyForServices() {
        bundles.registerBundle("services", bundle(usersCertificate, true));
        bundles.registerBundle("partner", bundle(partnerCertificate, true));

        app.withPropertyValues(
                        "spring.http.clients.ssl.bundle=partner",
                        "rollcall.service-tls.bundle=services",
                        "rollcall.service-tls.expected-names.users=users.prod.internal")
                .run(context -> {
                    Clients clients = context.getBean(Clients.class);

                    assertThat(clients.get("https://users/")).isEqualTo(ALL_AUTHENTICATED);
                    assertThat(clients.get(
                                    "https://" + partner.instance().build().authority()))
                            .isEqualTo(ALL_AUTHENTICATED);
                });
    }

    @ParameterizedTest
    @CsvSource({"bundle, missing", "expected-name, *.internal", "expected-names.users, spiffe://"})
    void invalidSettingFailsStartup(String key, String value) {
        app.withPropertyValues("rollcall.service-tls." + key + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(InvalidSettingException.class.getName())
                        .hasStackTraceContaining("rollcall.service-tls." + key));
    }

    /** Starts a server that reports whether it got a client certificate. Each connection serves one request. */
    private static HttpInstance start(Certificate certificate) {
        return HttpInstance.secure("users", "u-1", certificate, exchange -> {
            exchange.getResponseHeaders().set("Connection", "close");
            HttpInstance.sendResponse(exchange, 200, describeCaller((HttpsExchange) exchange));
        });
    }

    private static String describeCaller(HttpsExchange exchange) {
        try {
            exchange.getSSLSession().getPeerPrincipal();
            return "authenticated";
        } catch (SSLPeerUnverifiedException e) {
            return "anonymous";
        }
    }

    private static SslBundle bundle(Certificate certificate, boolean withKey) {
        PemSslStoreDetails trustStore =
                PemSslStoreDetails.forCertificate(certificate.heldCertificate().certificatePem());
        return SslBundle.of(new PemSslStoreBundle(
                withKey
                        ? trustStore.withPrivateKey(
                                certificate.heldCertificate().privateKeyPkcs8Pem())
                        : null,
                trustStore));
    }
}
