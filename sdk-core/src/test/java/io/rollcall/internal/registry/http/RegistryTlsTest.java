package io.rollcall.internal.registry.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.Certificate;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLParameters;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A registry with mutual TLS. It responds with the name in the client certificate. */
class RegistryTlsTest {
    private static final HeldCertificate AUTHORITY =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private static final HeldCertificate UNKNOWN_AUTHORITY =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private static final HandshakeCertificates SERVER_CERTIFICATES =
            serverCertificates(issueCertificate("registry").addSubjectAlternativeName("localhost"));

    @TempDir
    Path directory;

    private HttpsServer server;

    @BeforeEach
    void start() throws IOException {
        server = startServer(SERVER_CERTIFICATES);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static HeldCertificate.Builder issueCertificate(String name) {
        return new HeldCertificate.Builder().commonName(name).signedBy(AUTHORITY);
    }

    private static HandshakeCertificates serverCertificates(HeldCertificate.Builder certificate) {
        return new HandshakeCertificates.Builder()
                .heldCertificate(certificate.build())
                .addTrustedCertificate(AUTHORITY.certificate())
                .build();
    }

    private static HttpsServer startServer(HandshakeCertificates handshake) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getByName("localhost"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(handshake.sslContext()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters sslParameters = getSSLContext().getDefaultSSLParameters();
                sslParameters.setNeedClientAuth(true);
                parameters.setSSLParameters(sslParameters);
            }
        });
        server.createContext("/", exchange -> {
            String clientName = ((HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName();
            byte[] body = "{\"services\":[{\"name\":\"%s\"}]}"
                    .formatted(clientName.substring(3))
                    .getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }

    private RegistryBackend connect(@Nullable Tls tls) {
        URI url = URI.create("https://localhost:" + server.getAddress().getPort());
        return new HttpRegistryProvider()
                .create(
                        url,
                        BackendContext.of(TimeSource.system(), Duration.ofSeconds(60))
                                .withTls(tls));
    }

    private Path writePem(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private Tls tls(HeldCertificate authority, HeldCertificate certificate) throws IOException {
        return Tls.builder()
                .trust(writePem("ca.pem", "Our authority\n" + authority.certificatePem()))
                .identity(
                        writePem("own.pem", certificate.certificatePem()),
                        writePem("key.pem", certificate.privateKeyPkcs8Pem()))
                .build();
    }

    @Test
    void bothSidesPresentTheirCertificates() throws IOException {
        try (RegistryBackend backend =
                connect(tls(AUTHORITY, issueCertificate("orders").build()))) {
            assertThat(backend.services()).containsExactly("orders");
        }
    }

    @Test
    @Tag("extended")
    void readsBothKeyTypesFromFileWithChain() throws IOException {
        HeldCertificate certificate =
                issueCertificate("rsa-client").keyPair(Certificate.rsaKeyPair()).build();
        Path bundle = writePem(
                "all.pem",
                certificate.privateKeyPkcs8Pem() + certificate.certificatePem() + AUTHORITY.certificatePem());
        Tls tls = Tls.builder()
                .trust(writePem("ca.pem", AUTHORITY.certificatePem()))
                .identity(bundle, bundle)
                .build();
        try (RegistryBackend backend = connect(tls)) {
            assertThat(backend.services()).containsExactly("rsa-client");
        }
    }

    @Test
    void acceptsSslContext() {
        HandshakeCertificates handshake = new HandshakeCertificates.Builder()
                .heldCertificate(issueCertificate("context").build())
                .addTrustedCertificate(AUTHORITY.certificate())
                .build();
        try (RegistryBackend backend = connect(Tls.of(handshake.sslContext(), handshake.trustManager()))) {
            assertThat(backend.services()).containsExactly("context");
        }
    }

    @Test
    void failsWithoutClientCertificate() throws IOException {
        Tls tls = Tls.builder()
                .trust(writePem("ca.pem", AUTHORITY.certificatePem()))
                .build();
        try (RegistryBackend backend = connect(tls)) {
            assertThatThrownBy(backend::services).isInstanceOf(RegistryException.class);
        }
    }

    @Test
    void rejectsUnknownCa() throws IOException {
        HeldCertificate certificate = issueCertificate("orders").build();
        try (RegistryBackend otherCaBackend = connect(tls(UNKNOWN_AUTHORITY, certificate));
                RegistryBackend defaultTrustBackend = connect(null)) {
            assertThatThrownBy(otherCaBackend::services)
                    .hasMessageContaining("unable to find valid certification path");
            assertThatThrownBy(defaultTrustBackend::services)
                    .hasMessageContaining("unable to find valid certification path");
        }
    }

    @Test
    void verifiesHostNameEvenIfCaIsTrusted() throws IOException {
        server.stop(0);
        server = startServer(serverCertificates(issueCertificate("x").addSubjectAlternativeName("elsewhere.example")));
        try (RegistryBackend backend =
                connect(tls(AUTHORITY, issueCertificate("orders").build()))) {
            assertThatThrownBy(backend::services).hasMessageContaining("Hostname localhost not verified");
        }
    }

    @Test
    void presentsRenewedCertificateWithoutRestart() throws IOException {
        try (RegistryBackend backend =
                connect(tls(AUTHORITY, issueCertificate("before").build()))) {
            assertThat(backend.services()).containsExactly("before");
            HeldCertificate newCertificate = issueCertificate("renewed").build();

            writePem("own.pem", newCertificate.certificatePem());
            assertThat(backend.services()).as("half of a renewal").containsExactly("before");
            writePem("key.pem", newCertificate.privateKeyPkcs8Pem());

            await().untilAsserted(() -> assertThat(backend.services()).containsExactly("renewed"));
        }
    }

    @Test
    void trustsRenewedCaWithoutRestart() throws IOException {
        HeldCertificate certificate = issueCertificate("orders").build();
        try (RegistryBackend backend = connect(tls(UNKNOWN_AUTHORITY, certificate))) {
            assertThatThrownBy(backend::services).isInstanceOf(RegistryException.class);

            writePem("ca.pem", UNKNOWN_AUTHORITY.certificatePem() + AUTHORITY.certificatePem());

            assertThat(backend.services()).containsExactly("orders");
        }
    }

    @Test
    @Tag("extended")
    void rejectsEncryptedKeyAndSuggestsConversionCommand() throws IOException {
        HeldCertificate certificate =
                issueCertificate("orders").keyPair(Certificate.rsaKeyPair()).build();
        Path chain = writePem("own.pem", certificate.certificatePem());
        String encryptedKey =
                certificate.privateKeyPkcs1Pem().replaceFirst("KEY-----\n", "KEY-----\nProc-Type: 4,ENCRYPTED\n\n");
        Path key = writePem("key.pem", encryptedKey);

        assertThatThrownBy(() -> Tls.builder().identity(chain, key).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(key.toString(), "RSA PRIVATE KEY", "openssl pkcs8 -topk8 -nocrypt -in " + key);
    }

    @Test
    void reportsMismatchedFilesImmediately() throws IOException {
        HeldCertificate first = issueCertificate("one").build();
        HeldCertificate second = issueCertificate("other").build();
        Path chain = writePem("own.pem", first.certificatePem());
        Path key = writePem("key.pem", second.privateKeyPkcs8Pem());
        Path missingFile = directory.resolve("nothing.pem");

        assertThatThrownBy(() -> Tls.builder().identity(chain, key).build())
                .hasMessageContaining("does not match the first certificate");
        assertThatThrownBy(() -> Tls.builder().trust(missingFile).build())
                .hasMessageContainingAll("nothing.pem", "cannot be read");
        assertThatThrownBy(() -> Tls.builder().trust(key).build()).hasMessageContaining("no certificate");
    }
}
