package io.rollcall.internal.okhttp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsExchange;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.okhttp.request.ServiceNames;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509TrustManager;
import okhttp3.CertificatePinner;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SecureInstanceTest {
    private final LoadBalancer balancer = LoadBalancer.of("user-service");
    private final BalancedClients clients = new BalancedClients(
            service -> balancer, ServiceNames.declared(Set.of()), CallRuntime.real(), CallRuntime.config());
    private HttpInstance instance = HttpInstance.start("user-service", "plain");

    @AfterEach
    void end() {
        clients.close();
        instance.close();
    }

    @Test
    void certificateIsThatOfTheService() throws Exception {
        OkHttpClient client = serve("user-service");
        offer(instance.instance());

        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over https");
        assertThat(call(client, "https://user-service/")).isEqualTo("u-1 over https");
    }

    @Test
    void certificateOfTheAddressIsNotTheServices() throws Exception {
        OkHttpClient client = serve("127.0.0.1");
        offer(instance.instance());

        assertThatThrownBy(() -> call(client, "http://user-service/"))
                .isInstanceOf(ServiceCallException.class)
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
        assertThat(instance.requests()).isEmpty();
    }

    @Test
    void instanceSeesTheCertificateOfTheCallersOwnClient() throws Exception {
        Certificate certificate = Certificate.of("user-service");
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate, exchange -> {
            String caller = ((HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName();
            HttpInstance.answer(exchange, 200, caller);
        });
        offer(instance.instance());
        OkHttpClient client = clients.like(new OkHttpClient.Builder()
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
        offer(instance.instance().metadata("tls.name", "fleet.internal"));
        assertThat(call(client, "http://user-service/")).isEqualTo("u-1 over https");

        offer(instance.instance().metadata("tls.name", "127.0.0.1"));
        clients.pools().evictAll();

        assertThatThrownBy(() -> call(client, "http://user-service/")).isInstanceOf(ServiceCallException.class);
    }

    @Test
    void whereARedirectLeadsTheInstancesNameDoesNotCount() throws Exception {
        Certificate certificate = Certificate.of("fleet.internal");
        OkHttpClient client = trusting(certificate);
        HttpInstance elsewhere = HttpInstance.secure("elsewhere", "e-1", certificate);
        String there = "https://localhost:" + elsewhere.instance().build().port() + "/";
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate, exchange -> {
            exchange.getResponseHeaders().set("Location", there);
            HttpInstance.answer(exchange, 302, "there");
        });
        offer(instance.instance().metadata("tls.name", "fleet.internal"));

        assertThatThrownBy(() -> call(client, "http://user-service/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class)
                .hasMessageContaining("Hostname localhost not verified");
        assertThat(elsewhere.requests()).isEmpty();
        elsewhere.close();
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
    void responsesHaveTheCertificateOfTheHostToWhichAnotherOneRedirects() throws Exception {
        Certificate certificate = start("localhost");
        String there = "https://localhost:" + instance.instance().build().port() + "/";
        OkHttpClient client = clients.builtInClient(() -> plainClient(certificate));
        try (HttpInstance elsewhere = HttpInstance.start("elsewhere", "e-1", exchange -> {
            exchange.getResponseHeaders().set("Location", there);
            HttpInstance.answer(exchange, 302, "there");
        })) {
            String here = "http://localhost:" + elsewhere.instance().build().port() + "/";

            assertThat(certificates(client, here))
                    .containsExactly(certificate.heldCertificate().certificate());
        }
    }

    @Test
    void builtInClientExposesTrustedIssuers() {
        Certificate certificate = Certificate.of("user-service");

        X509TrustManager trust = requireNonNull(
                clients.builtInClient(() -> plainClient(certificate)).x509TrustManager());

        X509Certificate[] trusted = {certificate.heldCertificate().certificate()};
        assertThat(trust.getAcceptedIssuers()).containsExactly(trusted);
        assertThatCode(() -> trust.checkServerTrusted(trusted, "UNKNOWN")).doesNotThrowAnyException();
        X509Certificate[] unknown = {
            Certificate.of("user-service").heldCertificate().certificate()
        };
        assertThatThrownBy(() -> trust.checkServerTrusted(unknown, "UNKNOWN")).isInstanceOf(CertificateException.class);
    }

    @Test
    void pinsHoldForCallsToServices() throws Exception {
        Certificate certificate = start("user-service");
        OkHttpClient client = clients.builtInClient(() -> plainClient(certificate));
        X509Certificate other = Certificate.of("user-service").heldCertificate().certificate();

        assertThat(call(pinned(client, certificate.heldCertificate().certificate()), "http://user-service/"))
                .isEqualTo("u-1 over https");
        clients.pools().evictAll();
        assertThatThrownBy(() -> call(pinned(client, other), "http://user-service/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class)
                .hasStackTraceContaining("Certificate pinning failure");
    }

    private static OkHttpClient pinned(OkHttpClient client, X509Certificate certificate) {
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

    private Certificate start(String certified) {
        Certificate certificate = Certificate.of(certified);
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate);
        offer(instance.instance());
        return certificate;
    }

    private OkHttpClient serve(String certified) {
        Certificate certificate = Certificate.of(certified);
        instance.close();
        instance = HttpInstance.secure("user-service", "u-1", certificate);
        return trusting(certificate);
    }

    private OkHttpClient trusting(Certificate certificate) {
        return clients.builtInClient()
                .newBuilder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
    }

    private void offer(ServiceInstance.Builder secure) {
        balancer.update(List.of(secure.secure(true).build()));
    }

    private static String call(OkHttpClient client, String url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return response.body().string() + " over "
                    + response.request().url().scheme();
        }
    }
}
