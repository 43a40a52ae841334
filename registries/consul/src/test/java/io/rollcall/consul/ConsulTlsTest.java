package io.rollcall.consul;

import static io.rollcall.consul.TestBackends.assertKind;
import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static io.rollcall.consul.TestClients.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.process.ConsulAgent;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real agent that uses a private CA and requires a client certificate. */
@Tag("process")
class ConsulTlsTest {
    private static final HeldCertificate AUTHORITY =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private static final HeldCertificate UNTRUSTED =
            new HeldCertificate.Builder().certificateAuthority(0).build();

    @TempDir
    private static Path directory;

    private static ConsulAgent agent;
    private static Path authority;
    private static Path clientPem;

    @BeforeAll
    static void start() throws IOException {
        authority = writePem("ca.pem", AUTHORITY.certificatePem());
        HeldCertificate server = issueCertificate("consul");
        HeldCertificate client = issueCertificate("orders");
        clientPem = writePem("client.pem", client.certificatePem() + client.privateKeyPkcs8Pem());
        agent = ConsulAgent.withTls(
                writePem("server.pem", server.certificatePem()),
                writePem("key.pem", server.privateKeyPkcs8Pem()),
                authority);
    }

    @AfterAll
    static void stop() throws Exception {
        ConsulAgent.closeAll(agent);
    }

    private static Path writePem(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private static HeldCertificate issueCertificate(String name) {
        return new HeldCertificate.Builder()
                .commonName(name)
                .addSubjectAlternativeName("127.0.0.1")
                .signedBy(AUTHORITY)
                .build();
    }

    @Test
    void registersAndDiscoversOverMutualTls() {
        Tls tls = Tls.builder().trust(authority).identity(clientPem, clientPem).build();
        try (Rollcall rollcall =
                TestClients.builder(agent.secureUri("")).registryTls(tls).build()) {
            rollcall.register(orders(8080)).awaitUp(AWAIT_TIMEOUT);

            assertThat(rollcall.service("orders")
                            .awaitInstances(1, AWAIT_TIMEOUT)
                            .instances())
                    .hasSize(1);
            assertThat(agent.get("/v1/health/service/orders?passing")).hasSize(1);
        }
        assertThat(agent.get("/v1/catalog/service/orders")).isEmpty();
    }

    @Test
    void rejectsAgentWithUntrustedCertificate() throws IOException {
        Path untrustedPem = writePem("untrusted.pem", UNTRUSTED.certificatePem());
        Tls tls =
                Tls.builder().trust(untrustedPem).identity(clientPem, clientPem).build();
        try (ConsulRegistry backend = TestBackends.withSecurity(agent.secureUri(""), Credentials.none(), tls)) {
            assertKind(Kind.UNAVAILABLE, () -> backend.fetch("orders", null))
                    .hasMessageContaining("certification path");
        }
    }

    @Test
    void verifiesHostName() {
        Tls tls = Tls.builder().trust(authority).identity(clientPem, clientPem).build();
        URI hostNameUri = URI.create(agent.secureUri("").toString().replace("127.0.0.1", "localhost"));
        try (ConsulRegistry backend = TestBackends.withSecurity(hostNameUri, Credentials.none(), tls)) {
            assertKind(Kind.UNAVAILABLE, () -> backend.fetch("orders", null)).hasMessageContaining("localhost");
        }
    }

    @Test
    void failsWithoutRequiredClientCertificate() {
        Tls tls = Tls.builder().trust(authority).build();
        try (ConsulRegistry backend = TestBackends.withSecurity(agent.secureUri(""), Credentials.none(), tls)) {
            assertKind(Kind.UNAVAILABLE, () -> backend.fetch("orders", null));
        }
    }
}
