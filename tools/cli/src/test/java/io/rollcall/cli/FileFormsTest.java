package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.security.Tls;
import io.rollcall.rules.RuleDocument;
import io.rollcall.testing.process.FileForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Gives each reader of a user's file every {@link FileForm}. {@code KubeconfigTest}, {@code KeyFileTest} and the
 * starter's {@code RulesFileTest} do the same for the readers that only their modules can reach.
 */
class FileFormsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HeldCertificate SERVER = newCertificate();

    @TempDir
    private Path folder;

    private static HeldCertificate newCertificate() {
        return new HeldCertificate.Builder()
                .addSubjectAlternativeName("127.0.0.1")
                .addSubjectAlternativeName("localhost")
                .build();
    }

    private static RollcallBuilder connectTo(Object url) {
        return Rollcall.builder()
                .registry(url.toString())
                .registryTimeout(TIMEOUT)
                .lookupTimeout(TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void readsTokenFile(FileForm form) throws IOException {
        Path file = form.write(folder.resolve("token"), "s3cret\n");

        assertThat(RegistryCommand.readToken("--token-file", file)).isEqualTo("s3cret");
        try (MockRegistry registry = MockRegistry.builder().token("s3cret").start();
                Rollcall rollcall =
                        connectTo(registry.uri()).registryTokenFile(file).build()) {
            assertThat(rollcall.services()).isEmpty();
        }
    }

    @Test
    void ignoresWhiteSpaceAroundTokenOnBothSides() {
        try (MockRegistry registry = MockRegistry.builder().token("s3cret\r\n").start();
                Rollcall rollcall = connectTo(registry.uri())
                        .registryToken("\uFEFFs3cret \n")
                        .build()) {
            assertThat(rollcall.services()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void readsCertificateAndKeyFromOnePemFile(FileForm form) throws IOException {
        Path file = form.write(
                folder.resolve("server.pem"),
                SERVER.privateKeyPkcs8Pem() + FileForm.REMARK + "\n" + SERVER.certificatePem());
        Tls tls = Tls.builder().trust(file).identity(file, file).build();

        try (MockRegistry registry = MockRegistry.builder().tls(file, file).start();
                Rollcall rollcall = connectTo(registry.uri()).registryTls(tls).build()) {
            assertThat(rollcall.services()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void readsRules(FileForm form) throws IOException {
        Path yaml = form.write(folder.resolve("rules.yaml"), "services:\t# REMARK\n  orders:\n    timeout: 2s\n---\n");
        Path json = form.write(
                folder.resolve("rules.json"), "{\n\t\"services\": {\n\t\t\"orders\": {\"timeout\": \"2s\"}\n\t}\n}\n");

        for (Path file : List.of(yaml, json)) {
            assertThat(RuleDocument.load(file).policies().get("orders").timeout())
                    .hasSeconds(2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void readsServiceList(FileForm form) throws IOException {
        Path yaml = form.write(folder.resolve("services.yaml"), """
                services:\t# REMARK
                  orders:
                    - {ip: 10.0.0.1, port: 443,
                       secure: True, metadata: {version: 1.10}}
                ---
                """);
        Path json = form.write(folder.resolve("services.json"), """
                {"note": "REMARK", "services": {
                  "orders": [{"ip": "10.0.0.1", "port": 443, "secure": true, "metadata": {"version": 1.10}}]}}
                """);

        for (Path file : List.of(yaml, json)) {
            try (Rollcall rollcall = connectTo(file.toUri()).build()) {
                assertThat(rollcall.service("orders").instances())
                        .containsExactly(ServiceInstance.named("orders")
                                .host("10.0.0.1")
                                .port(443)
                                .secure(true)
                                .version("1.10")
                                .build());
            }
        }
    }

    @Test
    void serverRejectsKeyOfAnotherCertificate() throws IOException {
        Path certificate = Files.writeString(folder.resolve("server.crt"), SERVER.certificatePem());
        Path key =
                Files.writeString(folder.resolve("server.key"), newCertificate().privateKeyPkcs8Pem());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> MockRegistry.builder().tls(certificate, key))
                .withMessageContaining("does not match");
    }

    @Test
    void serverRefusesOversizedFiles() throws IOException {
        Path file = Files.writeString(
                folder.resolve("large"), SERVER.certificatePem() + SERVER.privateKeyPkcs8Pem() + " ".repeat(1 << 20));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> MockRegistry.builder().tls(file, file))
                .withMessageContaining("at most 1024 KiB");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RegistryCommand.readToken("--token-file", file))
                .withMessageContaining("at most 16 KiB");
    }
}
