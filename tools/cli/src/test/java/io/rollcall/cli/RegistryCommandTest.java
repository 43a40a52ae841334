package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryCommandTest {
    @TempDir
    private Path directory;

    private final Terminal terminal = new Terminal();

    @Test
    void servesUntilStopped() {
        try (Terminal.Running registry = terminal.start("registry", "--port", "0", "--json")) {
            terminal.awaitOut("}");
            String url = terminal.lastJson().get("registry").asString();

            try (Rollcall rollcall = connect(url)) {
                assertThat(rollcall.services()).isEmpty();
            }
            assertThat(registry.stop()).isZero();
            assertThat(new Terminal().run("services", "--registry", url)).isEqualTo(1);
        }
    }

    @Test
    @SuppressWarnings("try") // it only has to run
    void printsRegistryAndWebUiUrls() {
        try (Terminal.Running registry =
                terminal.start("registry", "--port", "0", "--ttl", "3s", "--heartbeat", "PT1S")) {
            terminal.awaitOut("Ctrl-C");

            assertThat(terminal.out())
                    .containsPattern("registry http://127.0.0.1:\\d+\n")
                    .contains("page ");
        }
    }

    @Test
    @Tag("extended")
    void servesClientCommandsWithTokenAndTls() throws IOException {
        HeldCertificate serverCertificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName("127.0.0.1")
                .build();
        String certificate = file("own.pem", serverCertificate.certificatePem());
        String token = file("token", "s3cret\n");
        String log = directory.resolve("access.log").toString();
        String services = file("rollcall.yaml", """
                services:
                  user-service:
                    - {ip: 10.0.0.5, port: 8080, metadata: {version: 1.10, zone: eu-1a}}
                    - {ip: 10.0.0.6, port: 8080, status: DRAINING}
                    - 10.0.0.7:8080?zone=eu-1b
                """);

        try (Terminal.Running registry = terminal.start(
                "registry",
                "--port",
                "0",
                "--json",
                "--token-file",
                token,
                "--access-log",
                log,
                "--config",
                services,
                "--tls",
                certificate,
                file("key.pem", serverCertificate.privateKeyPkcs8Pem()))) {
            terminal.awaitOut("}");
            String url = terminal.lastJson().get("registry").asString();
            assertThat(url).startsWith("https://");

            Terminal other = new Terminal();
            assertThat(other.run(
                            "instances",
                            "user-service",
                            "--registry",
                            url,
                            "--token-file",
                            token,
                            "--trust",
                            certificate))
                    .isZero();
            assertThat(other.out()).contains("10.0.0.5", "1.10", "10.0.0.6", "DRAINING", "eu-1b");
            assertThat(other.run("services", "--registry", url, "--trust", certificate))
                    .isEqualTo(1);
            assertThat(other.err()).contains("failed: 401");
            assertThat(registry.stop()).isZero();
        }
        assertThat(Files.readString(Path.of(log))).contains("\"status\":200", "\"status\":401");
    }

    @Test
    void keepsRegistrationsOverARestart() {
        String data = directory.resolve("data").toString();
        for (int run = 0; run < 2; run++) {
            Terminal serverTerminal = new Terminal();
            try (Terminal.Running registry =
                    serverTerminal.start("registry", "--port", "0", "--json", "--data-dir", data)) {
                serverTerminal.awaitOut("}");
                String url = serverTerminal.lastJson().get("registry").asString();
                try (Rollcall rollcall = connect(url)) {
                    assertThat(rollcall.services()).hasSize(run);
                    if (run == 0) {
                        // Without a deregistration at the end, as after a crash.
                        register(url);
                    }
                }
                assertThat(registry.stop()).isZero();
            }
        }
    }

    private static Rollcall connect(String url) {
        return Rollcall.builder()
                .registry(url)
                .registryTimeout(Duration.ofMinutes(1))
                .build();
    }

    private static void register(String url) {
        RequestBody instance = RequestBody.create(
                "{\"serviceName\":\"orders\",\"ip\":\"10.0.0.1\",\"port\":1}", MediaType.get("application/json"));
        Request request = new Request.Builder()
                .url(url + "/services/register")
                .post(instance)
                .build();
        try (Response response = new OkHttpClient().newCall(request).execute()) {
            assertThat(response.code()).isEqualTo(201);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "service: {}|it lacks the key services",
                "services: {a: {prot: 1}}|a: {\"prot\":\"1\"}: prot: unknown (expected: one of [instanceId",
                "services: {a: ['10.0.0.1:x']}|a: \"10.0.0.1:x\": address: \"10.0.0.1:x\" (expected: host:port",
                "services: {a: [{port: 1, ip: 0.0.0.0}]}|0.0.0.0",
                "services: {a: [{ip: 10.0.0.1, port: 1, status: OK}]}|status: OK (expected: one of",
                "services: {a b: ['10.0.0.1:1']}|an illegal name",
                "services: {a: |is not YAML"
            })
    @Timeout(60)
    void reportsLocationOfConfigError(String yaml, String message) throws IOException {
        assertThat(terminal.run("registry", "--port", "0", "--config", file("rollcall.yaml", yaml)))
                .isEqualTo(2);
        assertThat(terminal.err()).hasLineCount(1).contains("rollcall.yaml", message);
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content).toString();
    }

    @Test
    void reportsPortInUseInOneLine() {
        try (MockRegistry other = MockRegistry.start()) {
            assertThat(terminal.run("registry", "--port", Integer.toString(other.port())))
                    .isEqualTo(1);
        }
        assertThat(terminal.err()).hasLineCount(1).contains("port: ", "choose another port");
    }
}
