package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.testing.process.FileForm;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests connecting to a cluster through a kubeconfig, as kubectl does. */
class KubeconfigTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(60));
    private static final HeldCertificate AUTHORITY =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private static final HeldCertificate USER =
            new HeldCertificate.Builder().rsa2048().signedBy(AUTHORITY).build();

    @TempDir
    private Path home;

    @AutoClose
    private FakeApiServer server = FakeApiServer.start();

    @BeforeEach
    void trust() throws IOException {
        Files.createDirectory(home.resolve(".kube"));
        Files.writeString(home.resolve(".kube/ca.crt"), AUTHORITY.certificatePem());
    }

    private void serve(boolean wantsCertificate) throws IOException {
        server.close();
        HandshakeCertificates certificates = new HandshakeCertificates.Builder()
                .heldCertificate(new HeldCertificate.Builder()
                        .addSubjectAlternativeName("127.0.0.1")
                        .signedBy(AUTHORITY)
                        .build())
                .addTrustedCertificate(AUTHORITY.certificate())
                .build();
        server = wantsCertificate
                ? FakeApiServer.mutual(certificates.sslContext())
                : FakeApiServer.secure(certificates.sslContext());
        server.put(Slice.ready("orders", "a", "10.0.0.1"));
    }

    /** Writes a kubeconfig with two clusters. The second cluster is unused. */
    private void configure(String cluster, String user) throws IOException {
        Files.writeString(home.resolve(".kube/config"), """
                apiVersion: v1
                kind: Config
                current-context: here
                contexts:
                - name: there
                  context: {cluster: far, user: me}
                - name: here
                  context: {cluster: near, user: me, namespace: shop}
                clusters:
                - name: far
                  cluster: {server: "https://10.255.255.1"}
                - name: near
                  cluster: {server: "https://127.0.0.1:%d", %s}
                users:
                - name: me
                  user: {%s}
                """.formatted(server.port(), cluster, user));
    }

    private KubernetesRegistry connect(String url) {
        ServiceAccount account = new ServiceAccount(Map.of("HOME", home.toString()), home);
        return new KubernetesRegistry(
                Cluster.of(KubernetesUrl.of(URI.create(url)), account, CONTEXT), Duration.ofSeconds(1));
    }

    private void assertFindsOrders() {
        try (KubernetesRegistry backend = connect("kubernetes:///")) {
            assertThat(backend.fetch("orders", null))
                    .hasValueSatisfying(view -> assertThat(view.instances()).hasSize(1));
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void usesCertificateAndKeyFromFieldOrFile(boolean embedsCertificate, boolean embedsKey) throws IOException {
        serve(true);
        Files.writeString(home.resolve(".kube/me.crt"), USER.certificatePem());
        Files.writeString(home.resolve(".kube/me.key"), USER.privateKeyPkcs1Pem());
        String certificate = embedsCertificate
                ? "client-certificate-data: " + base64(USER.certificatePem())
                : "client-certificate: me.crt";
        String key = embedsKey ? "client-key-data: " + base64(USER.privateKeyPkcs1Pem()) : "client-key: me.key";
        configure("certificate-authority-data: " + base64(AUTHORITY.certificatePem()), certificate + ", " + key);

        assertFindsOrders();
    }

    @ParameterizedTest
    @CsvSource({"client-certificate: me.crt, client-key", "client-key: me.key, client-certificate"})
    void reportsHalfOfIdentityUnlessUserHasToken(String field, String missingField) throws IOException {
        serve(false);
        configure("certificate-authority: ca.crt", field);
        assertThatThrownBy(() -> connect("kubernetes:///")).hasMessageContaining("has no " + missingField);

        configure("certificate-authority: ca.crt", field + ", token: secret");
        assertFindsOrders();
    }

    /** Python's libraries write a value of the type bytes as !!binary. */
    @Test
    void readsStandardTags() throws IOException {
        serve(false);
        configure(
                "certificate-authority-data: !!binary " + base64(base64(AUTHORITY.certificatePem()))
                        + ", insecure-skip-tls-verify: !!bool False",
                "!!merge <<: {token: !!str secret}");

        assertFindsOrders();
    }

    @Test
    void ignoresBlankFieldsAndAppliesMergeKey() throws IOException {
        serve(false);
        server.authenticate("secret");
        configure(
                "<<: {certificate-authority: ca.crt}, proxy-url: , insecure-skip-tls-verify: ",
                "token: secret, <<: {token: outdated}, tokenFile: , auth-provider: ");

        assertFindsOrders();
    }

    @Test
    void usesTokenAndResolvesRelativePaths() throws IOException {
        serve(false);
        server.authenticate("secret");
        configure("certificate-authority: ca.crt", "token: secret");

        assertFindsOrders();
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void cachesExecTokenUntilExpiry() throws IOException {
        serve(false);
        server.authenticate("issued");
        Path command = Files.writeString(home.resolve(".kube/login"), """
                #!/bin/sh
                echo run >> "$LOG"
                echo '{"status": {"token": "'"$1"'", "expirationTimestamp": "2999-01-01T00:00:00Z"}}'
                """);
        assertThat(command.toFile().setExecutable(true)).isTrue();
        Path log = home.resolve("log");
        configure(
                "certificate-authority: ca.crt",
                "exec: {command: ./login, args: [issued], env: [{name: LOG, value: \"" + log + "\"}]}");

        assertFindsOrders();
        try (KubernetesRegistry backend = connect("kubernetes:///?context=here")) {
            assertThat(backend.services()).containsExactly("orders");
            assertThat(backend.services()).containsExactly("orders");
        }
        assertThat(log).hasContent("run\nrun");
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void rerunsExecCommandIfTokenIsRejected() throws IOException {
        serve(false);
        Path outputFile = home.resolve("answer");
        configure("certificate-authority: ca.crt", "exec: {command: cat, args: [\"" + outputFile + "\"]}");

        try (KubernetesRegistry backend = connect("kubernetes:///")) {
            for (String token : List.of("first", "second")) {
                server.authenticate(token);
                Files.writeString(outputFile, "{\"status\": {\"token\": \"" + token + "\"}}");

                assertThat(backend.services()).containsExactly("orders");
            }
        }
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void hidesMalformedExecOutput() throws IOException {
        serve(false);
        configure("certificate-authority: ca.crt", "exec: {command: echo, args: [s3cret]}");

        try (KubernetesRegistry backend = connect("kubernetes:///")) {
            assertThatThrownBy(backend::services)
                    .satisfies(failure -> assertThat(Throwables.getStackTrace(failure))
                            .contains("the command echo")
                            .doesNotContain("s3cret"));
        }
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void reportsFailingExecCommand() throws IOException {
        serve(false);
        configure("certificate-authority: ca.crt", "exec: {command: \"false\"}");

        try (KubernetesRegistry backend = connect("kubernetes:///")) {
            assertThatThrownBy(backend::services).hasMessageContaining("false").hasMessageContaining("kubectl");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"insecure-skip-tls-verify: true", "proxy-url: \"http://10.0.0.1\""})
    void reportsUnsupportedSettings(String field) throws IOException {
        configure(field, "token: secret");

        assertThatThrownBy(() -> connect("kubernetes:///"))
                .hasMessageContaining(field.substring(0, field.indexOf(':')))
                .hasMessageContaining("kubectl proxy");
    }

    @ParameterizedTest
    @EnumSource
    void readsEveryFormOfTheFile(FileForm form) throws IOException {
        serve(false);
        server.authenticate("secret");
        configure("certificate-authority: ca.crt, proxy-url: null", "token: secret");
        Path file = home.resolve(".kube/config");
        form.write(file, "# REMARK\n" + Files.readString(file) + "---\n");

        assertFindsOrders();
    }

    @Test
    void refusesOversizedAndDeeplyNestedFile() throws IOException {
        Files.writeString(home.resolve(".kube/config"), "users: " + "[".repeat(50_000));
        assertThatThrownBy(() -> connect("kubernetes:///")).hasMessageContaining("nested");

        Files.writeString(home.resolve(".kube/config"), "#".repeat((3 << 20) + 1));
        assertThatThrownBy(() -> connect("kubernetes:///")).hasMessageContaining("at most 3072 KiB");
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void givesClusterToExecCommandThatAsksForIt() throws IOException {
        serve(false);
        Path info = home.resolve("info");
        Path command = Files.writeString(home.resolve(".kube/login"), """
                printf %s "$KUBERNETES_EXEC_INFO" > "$1"
                echo '{"status": {"token": "issued"}}'
                """);
        configure(
                "certificate-authority: ca.crt,"
                        + " extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: shop}}]",
                "exec: {command: sh, args: [\"" + command + "\", \"" + info + "\"], provideClusterInfo: true}");

        assertFindsOrders();

        JsonNode cluster = Json.object(Files.readAllBytes(info)).at("/spec/cluster");
        assertThat(cluster.path("server").asString("")).isEqualTo("https://127.0.0.1:" + server.port());
        assertThat(cluster.path("certificate-authority-data").asString(""))
                .isEqualTo(base64(AUTHORITY.certificatePem()));
        assertThat(cluster.at("/config/audience").asString("")).isEqualTo("shop");
    }

    @Test
    @Tag("process")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command is a shell script.")
    void namesClientCertificateFromExecCommand() throws IOException {
        serve(false);
        Path output = Files.writeString(home.resolve("output"), "{\"status\": {\"clientCertificateData\": \"x\"}}");
        configure("certificate-authority: ca.crt", "exec: {command: cat, args: [\"" + output + "\"]}");

        try (KubernetesRegistry backend = connect("kubernetes:///")) {
            assertThatThrownBy(backend::services).hasMessageContainingAll("client certificate", "kubectl proxy");
        }
    }

    @Test
    void listsContextsIfContextIsUnknown() throws IOException {
        configure("certificate-authority: ca.crt", "token: secret");

        assertThatThrownBy(() -> connect("kubernetes:///?context=production"))
                .hasMessageContaining("production")
                .hasMessageContaining("[there, here]");
    }

    @Test
    void revealsNoSecretIfFileIsMalformed() throws IOException {
        Files.writeString(home.resolve(".kube/config"), "users: [token: secret, }");

        assertThatThrownBy(() -> connect("kubernetes:///"))
                .hasMessageContaining("config")
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  token: secret: 1",
                "\ttoken: secret",
                "  token: \"secret",
                "  token secret",
                "  token: *secret",
                "  token: !secret a",
                "  token: !secret!a b",
                "  name: secret"
            })
    void namesLineOfSyntaxErrorButNoSecret(String line) throws IOException {
        Files.writeString(home.resolve(".kube/config"), "users:\n- user: {}\n  name: a\n" + line + "\nkind: Config\n");

        assertThatThrownBy(() -> connect("kubernetes:///"))
                .hasMessageContaining("line 4")
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @Test
    void refusesFileWhoseValuesWouldFillTheHeap() throws IOException {
        Files.writeString(home.resolve(".kube/config"), "users: [" + "a,".repeat(1_400_000) + "]");

        assertThatThrownBy(() -> connect("kubernetes:///")).hasMessageContaining("more than 1000000 values");
    }

    /** The SDK uses a stored list only if it comes from a registry with the same name. */
    @Test
    void namesRegistryByEverythingThatSelectsInstances() throws IOException {
        configure("", "token: secret");
        String currentName = readName("");

        assertThat(Stream.of("", "&context=there", "&port=http", "&port=grpc", "&selector=tier=web")
                        .map(this::readName))
                .doesNotHaveDuplicates();
        assertThat(readName("&context=here")).isEqualTo(currentName);

        Path file = home.resolve(".kube/config");
        Files.writeString(file, Files.readString(file).replace("127.0.0.1", "localhost"));
        assertThat(readName("")).as("at another address").isEqualTo(currentName);
        Files.writeString(file, Files.readString(file).replace("current-context: here", "current-context: there"));
        assertThat(readName("")).isEqualTo(readName("&context=there"));
    }

    private String readName(String parameters) {
        try (KubernetesRegistry backend = connect("kubernetes:///?namespace=shop" + parameters)) {
            return backend.toString();
        }
    }
}
