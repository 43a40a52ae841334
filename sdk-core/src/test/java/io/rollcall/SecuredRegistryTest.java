package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the SDK against a mock registry that uses TLS and requires a token. */
class SecuredRegistryTest {

    @TempDir
    private Path directory;

    private Path authority;

    @AutoClose
    private MockRegistry registry;

    @BeforeEach
    void start() throws IOException {
        HeldCertificate ca =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate certificate = new HeldCertificate.Builder()
                .signedBy(ca)
                .addSubjectAlternativeName("127.0.0.1")
                .build();
        authority = Files.writeString(directory.resolve("ca.pem"), ca.certificatePem());
        registry = MockRegistry.builder()
                .token("s3cret")
                .tls(
                        Files.writeString(directory.resolve("own.pem"), certificate.certificatePem()),
                        Files.writeString(directory.resolve("key.pem"), certificate.privateKeyPkcs8Pem()))
                .start();
    }

    private RollcallBuilder client() {
        return LongTimeouts.builder(registry.uri())
                .registryTls(tls -> tls.trust(authority))
                .failFast(true);
    }

    @Test
    void registersAndWatchesChanges() {
        assertThat(registry.uri()).hasScheme("https");
        try (Rollcall provider = client().registryToken("s3cret").build();
                Rollcall caller = client().registryToken("s3cret").build()) {
            caller.service("orders").snapshot();
            provider.register(ServiceInstance.named("orders")
                            .host("10.0.0.1")
                            .port(8080)
                            .build())
                    .awaitUp(AWAIT_TIMEOUT);
            caller.service("orders").awaitInstances(1, AWAIT_TIMEOUT);

            registry.restart();

            // On a busy machine, enough requests may have failed by now to cause a backoff.
            await().ignoreExceptionsInstanceOf(RegistryException.class)
                    .untilAsserted(() -> assertThat(caller.services()).containsExactly("orders"));
        }
    }

    @Test
    void revealsNothingWithoutToken() {
        assertThatThrownBy(() -> {
                    try (Rollcall caller = client().registryToken("wrong").build()) {
                        caller.services();
                    }
                })
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("failed: 401");
    }
}
