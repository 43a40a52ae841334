package io.rollcall.production;

import static io.rollcall.production.Fleet.CALLER;
import static io.rollcall.production.Fleet.SERVICE;
import static io.rollcall.production.Waits.waitFor;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds the YAML of each step of docs/guides/tls.md to the production configuration, renews the certificates, and undoes
 * the steps. The checks of {@link ProductionTest} apply throughout.
 */
@Tag("slow")
class MutualTlsTest {
    private static final String PAGE = TextFiles.read(Path.of("../../docs/guides/tls.md"));
    private static final Pattern YAML_BLOCK = Pattern.compile("(?s)```yaml\n(.*?)```");
    private static final Duration KEY_DELAY = Duration.ofSeconds(5);

    /** Changed files apply after 1 s instead of 10 s, and new connections soon use them. */
    private static final String QUICK_RELOADS = """
            spring.ssl.bundle.watch.file.quiet-period: 1s
            server.tomcat.max-keep-alive-requests: 5
            """;

    private final HeldCertificate authority =
            new HeldCertificate.Builder().certificateAuthority(0).build();

    @TempDir
    private Path folder;

    @AutoClose
    private ConsulCluster consul;

    @AutoClose
    private Fleet fleet;

    @BeforeEach
    void startConsul() {
        consul = new ConsulCluster(folder);
        fleet = new Fleet("MutualTls", consul, folder, (service, application) -> {});
    }

    @Test
    void losesNoCallInStepsRenewalAndRollback() {
        TextFiles.write(certificateFolder().resolve("ca.pem"), authority.certificatePem());
        issueCertificates(1, Duration.ZERO);
        fleet.runStep("without TLS", fleet::start);

        fleet.runStep("step 1", () -> deployCaller(1));
        fleet.runStep("step 2", () -> deployService(2), this::assertAcceptsAnonymousTlsClient);
        fleet.runStep("step 3", () -> deployCaller(1, 3));
        fleet.runStep("step 4", () -> deployService(2, 4), this::assertRejectsAnonymousTlsClient);

        fleet.runStep("renewal with late keys", () -> issueCertificates(2, KEY_DELAY), () -> awaitCertificates(2));

        fleet.runStep("undone step 4", () -> deployService(2));
        fleet.runStep("undone step 3", () -> deployCaller(1));
        fleet.runStep("undone step 2", () -> deployService());
        fleet.runStep("undone step 1", () -> deployCaller());
    }

    private void deployCaller(int... steps) {
        fleet.configure(CALLER, yamlOf(steps));
        fleet.replaceCaller();
    }

    private void deployService(int... steps) {
        fleet.configure(SERVICE, yamlOf(steps));
        fleet.replaceInstancesWithOne();
    }

    /** Returns the snippets of the steps, with the test's names and paths. */
    private String yamlOf(int... steps) {
        return QUICK_RELOADS
                + IntStream.of(steps)
                        .mapToObj(step -> ProductionPage.find(PAGE, "### Step " + step + ":(.*?)\n##"))
                        .flatMap(section -> YAML_BLOCK.matcher(section).results())
                        .map(block -> block.group(1))
                        .collect(joining())
                        .replace("orders", CALLER)
                        .replace("users", SERVICE)
                        .replace(" file:", " file:" + certificateFolder() + "/");
    }

    private Path certificateFolder() {
        return folder.resolve("certificates");
    }

    /** Writes the certificates of both applications, and their keys after {@code keyDelay}. */
    private void issueCertificates(long serialNumber, Duration keyDelay) {
        HeldCertificate callerCertificate = writeCertificate(CALLER, serialNumber);
        HeldCertificate serviceCertificate = writeCertificate(SERVICE, serialNumber);
        RealTime.sleep(keyDelay);
        TextFiles.write(certificateFolder().resolve(CALLER + "-key.pem"), callerCertificate.privateKeyPkcs8Pem());
        TextFiles.write(certificateFolder().resolve(SERVICE + "-key.pem"), serviceCertificate.privateKeyPkcs8Pem());
    }

    private HeldCertificate writeCertificate(String name, long serialNumber) {
        HeldCertificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName(name)
                .serialNumber(serialNumber)
                .signedBy(authority)
                .build();
        TextFiles.write(certificateFolder().resolve(name + ".pem"), certificate.certificatePem());
        return certificate;
    }

    /** The alert on expiring certificates reads these series, so it needs a renewal to replace them. */
    private void awaitCertificates(long serialNumber) {
        for (Application application : List.of(fleet.caller(), fleet.instances().get(0))) {
            waitFor("the new certificate")
                    .untilAsserted(() -> assertThat(application
                                    .get("/actuator/prometheus")
                                    .body()
                                    .lines())
                            .filteredOn(line -> line.startsWith("ssl_chain_expiry_seconds{"))
                            .filteredOn(line -> !line.contains("source=\"truststore\""))
                            .singleElement()
                            .asString()
                            .contains("bundle=\"internal\"", "certificate=\"" + serialNumber + "\""));
        }
    }

    private void assertAcceptsAnonymousTlsClient() {
        assertThat(callWithoutCertificate()).isEqualTo(200);
    }

    private void assertRejectsAnonymousTlsClient() {
        assertThat(callWithoutCertificate()).isZero();
    }

    /** Returns the status, or 0 if the request fails. */
    private int callWithoutCertificate() {
        HandshakeCertificates trust = new HandshakeCertificates.Builder()
                .addTrustedCertificate(authority.certificate())
                .build();
        OkHttpClient client = new OkHttpClient.Builder()
                .sslSocketFactory(trust.sslSocketFactory(), trust.trustManager())
                .dns(host -> List.of(InetAddress.getLoopbackAddress()))
                .readTimeout(Duration.ofMinutes(1))
                .build();
        String url = "https://" + SERVICE + ":" + fleet.instances().get(0).port() + "/users/anonymous";
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return response.code();
        } catch (IOException e) {
            return 0;
        }
    }
}
