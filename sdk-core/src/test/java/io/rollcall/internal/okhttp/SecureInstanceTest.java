package io.rollcall.internal.okhttp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsExchange;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CircuitBreakers;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509TrustManager;
import okhttp3.CertificatePinner;
import okhttp3.Dns;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SecureInstanceTest {
    private final LoadBalancer balancer = LoadBalancer.of("user-service");
    private final BalancedClients clients =
            new BalancedClients(service -> balancer, CallRuntime.names(), CallRuntime.real(), CallRuntime.config());
    private HttpInstance instance = HttpInstance.start("user-service", "plain");

    @AfterEach
    void tearDown() {
        clients.close();
        instance.close();
    }

    @Test
    void acceptsCertificateForServiceName() throws Exception {
        OkHttpClient client = serve("user-service");
        setSecureInstance(instance.instance());

        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over https");
        assertThat(call(client, "https://user-service/")).isEqualTo("u-1 over https");
    }

    @Test
    void opensCircuitBreakerOfSecureInstance() throws Exception {
        Certificate certificate = Certificate.shared("user-service");
        instance.close();
        instance = HttpInstance.secure(
                "user-service", "u-1", certificate, exchange -> HttpInstance.sendResponse(exchange, 500, "error"));
        setSecureInstance(instance.instance());
        CircuitBreakerConfig breaker = CircuitBreakerConfig.custom()
                .slidingWindowSize(2)
                .minimumNumberOfCalls(2)
                .waitDurationInOpenState(Duration.ofHours(1))
                .build();
        CallConfig config = CallRuntime.config().withCircuitBreaker(new CircuitBreakers(breaker, Map.of(), null));

        try (BalancedClients guardedClients =
                new BalancedClients(service -> balancer, CallRuntime.names(), CallRuntime.real(), config)) {
            OkHttpClient client = guardedClients.newBalancedClient(plainClient(certificate));
            call(client, "http://user-service/");
            call(client, "http://user-service/");

            assertThatThrownBy(() -> call(client, "http://user-service/")).hasMessageContaining("circuit breakers");
        }
    }

    @Test
    void resolvesInstanceWithDnsOfEachClient() throws Exception {
        OkHttpClient client = serve("user-service");
        setSecureInstance(instance.instance().host("u-1.test"));
        Dns loopbackDns = host -> List.of(InetAddress.getByName("127.0.0.1"));
        Dns failingDns = host -> {
            throw new UnknownHostException(host);
        };

        assertThat(call(client.newBuilder().dns(loopbackDns).build(), "http://user-service/"))
                .isEqualTo("u-1 over https");
        assertThatThrownBy(() -> call(client.newBuilder().dns(failingDns).build(), "http://user-service/"))
                .hasRootCauseInstanceOf(UnknownHostException.class);
    }

    @Test
    void rejectsCertificateForAddress() throws Exception {
        OkHttpClient client = serve("127.0.0.1");
        setSecureInstance(instance.instance());

        assertThatThrownBy(() -> call(client, "http://user-service/"))
                .isInstanceOf(ServiceCallException.class)
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
        assertThat(instance.requests()).isEmpty();
    }

    @Test
    void presentsClientCertificateOfBaseClient() throws Exception {
        Certificate certificate = Certificate.shared("user-service");
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate, exchange -> {
            String caller = ((HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName();
            HttpInstance.sendResponse(exchange, 200, caller);
        });
        setSecureInstance(instance.instance());
        OkHttpClient client = clients.newBalancedClient(new OkHttpClient.Builder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build());

        assertThat(call(client, "http://user-service/"))
                .isEqualTo(certificate
                                .heldCertificate()
                                .certificate()
                                .getSubjectX500Principal()
                                .getName() + " over https");
    }

    @Test
    void metadataMayNameAnotherCertificate() throws Exception {
        OkHttpClient client = serve("fleet.internal");
        setSecureInstance(instance.instance().metadata("tls.name", "fleet.internal"));
        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over https");

        setSecureInstance(instance.instance().metadata("tls.name", "127.0.0.1"));
        clients.pools().evictAll();

        assertThatThrownBy(() -> call(client, "http://user-service/")).isInstanceOf(ServiceCallException.class);
    }

    @Test
    void ignoresTlsNameOfInstanceAfterRedirect() throws Exception {
        Certificate certificate = Certificate.shared("fleet.internal");
        OkHttpClient client = trustingClient(certificate);
        HttpInstance otherHost = HttpInstance.secure("elsewhere", "e-1", certificate);
        String targetUrl = "https://localhost:" + otherHost.instance().build().port() + "/";
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate, exchange -> {
            exchange.getResponseHeaders().set("Location", targetUrl);
            HttpInstance.sendResponse(exchange, 302, "there");
        });
        setSecureInstance(instance.instance().metadata("tls.name", "fleet.internal"));

        assertThatThrownBy(() -> call(client, "http://user-service/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class)
                .hasMessageContaining("Hostname localhost not verified");
        assertThat(otherHost.requests()).isEmpty();
        otherHost.close();
    }

    @Test
    void callsWithoutTlsDoNotPrepareIt() throws Exception {
        instance.close();
        instance = HttpInstance.start("user-service", "u-1");
        balancer.update(List.of(instance.instance().build()));
        OkHttpClient client = clients.builtInClient(() -> {
            throw new AssertionError("TLS was prepared");
        });

        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over http");
        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over http");
    }

    @Test
    void responsesHaveTheInstancesCertificateFromTheFirstCallOn() throws Exception {
        Certificate certificate = start("user-service");
        OkHttpClient client = clients.builtInClient(() -> plainClient(certificate));

        for (String url : List.of("http://user-service/", "http://user-service/", "https://user-service/")) {
            assertThat(certificates(client, url))
                    .containsExactly(certificate.heldCertificate().certificate());
        }
    }

    @Test
    void exposesCertificateOfRedirectTarget() throws Exception {
        Certificate certificate = start("localhost");
        String targetUrl = "https://localhost:" + instance.instance().build().port() + "/";
        OkHttpClient client = clients.builtInClient(() -> plainClient(certificate));
        try (HttpInstance otherHost = HttpInstance.start("elsewhere", "e-1", exchange -> {
            exchange.getResponseHeaders().set("Location", targetUrl);
            HttpInstance.sendResponse(exchange, 302, "there");
        })) {
            String sourceUrl =
                    "http://localhost:" + otherHost.instance().build().port() + "/";

            assertThat(certificates(client, sourceUrl))
                    .containsExactly(certificate.heldCertificate().certificate());
        }
    }

    @Test
    void builtInClientExposesTrustedIssuers() {
        Certificate certificate = Certificate.shared("user-service");

        X509TrustManager trust = requireNonNull(
                clients.builtInClient(() -> plainClient(certificate)).x509TrustManager());

        X509Certificate[] trustedChain = {certificate.heldCertificate().certificate()};
        assertThat(trust.getAcceptedIssuers()).containsExactly(trustedChain);
        assertThatCode(() -> trust.checkServerTrusted(trustedChain, "UNKNOWN")).doesNotThrowAnyException();
        X509Certificate[] untrustedChain = {
            Certificate.of("user-service").heldCertificate().certificate()
        };
        assertThatThrownBy(() -> trust.checkServerTrusted(untrustedChain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void appliesCertificatePinsToServices() throws Exception {
        Certificate certificate = start("user-service");
        OkHttpClient client = clients.builtInClient(() -> plainClient(certificate));
        X509Certificate other = Certificate.of("user-service").heldCertificate().certificate();

        assertThat(call(withPin(client, certificate.heldCertificate().certificate()), "http://user-service/"))
                .isEqualTo("u-1 over https");
        clients.pools().evictAll();
        assertThatThrownBy(() -> call(withPin(client, other), "http://user-service/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class)
                .hasStackTraceContaining("Certificate pinning failure");
    }

    private static OkHttpClient withPin(OkHttpClient client, X509Certificate certificate) {
        CertificatePinner pins = new CertificatePinner.Builder()
                .add("user-service", CertificatePinner.pin(certificate))
                .build();
        return client.newBuilder().certificatePinner(pins).build();
    }

    private static List<java.security.cert.Certificate> certificates(OkHttpClient client, String url)
            throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return requireNonNull(response.handshake()).peerCertificates();
        }
    }

    private static OkHttpClient plainClient(Certificate certificate) {
        return new OkHttpClient.Builder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
    }

    private Certificate start(String subjectName) {
        Certificate certificate = Certificate.shared(subjectName);
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate);
        setSecureInstance(instance.instance());
        return certificate;
    }

    private OkHttpClient serve(String subjectName) {
        Certificate certificate = Certificate.shared(subjectName);
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate);
        return trustingClient(certificate);
    }

    private OkHttpClient trustingClient(Certificate certificate) {
        return clients.builtInClient()
                .newBuilder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
    }

    private void setSecureInstance(ServiceInstance.Builder builder) {
        balancer.update(List.of(builder.secure(true).build()));
    }

    private static String call(OkHttpClient client, String url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return response.body().string() + " over "
                    + response.request().url().scheme();
        }
    }
}
