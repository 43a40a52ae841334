package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.StandardError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import okhttp3.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that logs and exceptions reveal mistakes in the registry's settings, without secrets. */
@Isolated("reads standard error")
class RegistryMistakesTest {
    private static final String OTHER_REGISTRY = "http://127.0.0.1:3";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nacos://%s,nacos://%s?namespace=prod                         | the parameter namespace
            nacos://%s?namespace=dev,nacos://%s?namespace=prod           | the parameter namespace
            nacos://%s?group=A,nacos://%s?push=false                     | the parameter group and the parameter push
            consul://%s?token=s3cret,consul://%s                         | the parameter token
            consul://%s?query-tag=a,consul://%s?query-tag=a&query-tag=b  | the parameter query-tag
            eureka://shop:a&s3cret=b@%s,eureka://%s                      | having credentials (user info)
            http://%s,consul://%s                                        | the backend
            """)
    void warnsOnceForEachRegistryWhoseUrlsDiffer(String pattern, String difference) {
        String urls = fillAddresses(pattern);
        for (RollcallBuilder builder : List.of(
                Rollcall.builder().registry(urls),
                Rollcall.builder()
                        .registry(OTHER_REGISTRY)
                        .alsoDiscoverFrom(urls)
                        .alsoRegisterIn(urls),
                Rollcall.builder().registry(OTHER_REGISTRY).fallbackRegistry(urls))) {
            assertThat(captureStartupLog(builder))
                    .containsOnlyOnce("differ in " + difference + ".")
                    .doesNotContain("s3cret");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nacos://%s?namespace=prod&push=true,nacoss://%s?push=false&namespace=prod",
                "consul://%s?token=old&query-tag=a&query-tag=b,consul://%s?token=new&query-tag=b&query-tag=a",
                "eureka://ann:old@%s/peer-1/eureka,eureka://ben:new@%s/peer-2/eureka",
                "http://%s,https://%s/registry"
            })
    void acceptsHarmlessDifferencesSilently(String pattern) {
        assertThat(captureStartupLog(Rollcall.builder().registry(fillAddresses(pattern))))
                .doesNotContain("differ");
    }

    @Test
    void logsNamespaceOfRegistration() {
        try (StandardError log = StandardError.capture();
                MockRegistry registry = MockRegistry.builder().token("s3cret").start()) {
            String address = registry.uri().getAuthority() + "?namespace=staging";
            try (Rollcall rollcall = LongTimeouts.builder()
                    .registry("nacos://shop:s3cret@" + address)
                    .drainDelay(Duration.ZERO)
                    .build()) {
                rollcall.register(ServiceInstance.named("orders").port(8080).build());

                await().untilAsserted(() -> assertThat(log.text().lines())
                        .anyMatch(line -> line.contains("Registered orders") && line.endsWith("nacos://" + address)));
            }
            assertThat(log.text()).doesNotContain("s3cret");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://", "consuls://", "eurekas://", "nacoss://", "nacoss://shop:s3cret@"})
    void namesRegistryTlsIfCertificateIsUntrustedOrForAnotherHost(String urlPrefix, @TempDir Path folder)
            throws IOException {
        Certificate certificate = Certificate.shared("registry.example");
        Path authority = Files.writeString(
                folder.resolve("ca.pem"), certificate.heldCertificate().certificatePem());
        Request request = new Request.Builder().url("http://user-service/").build();
        try (MockRegistry registry =
                MockRegistry.builder().tls(certificate.context()).start()) {
            for (RollcallBuilder builder :
                    List.of(LongTimeouts.builder(), LongTimeouts.builder().registryTls(tls -> tls.trust(authority)))) {
                try (Rollcall rollcall = builder.registry(
                                urlPrefix + registry.uri().getAuthority())
                        .build()) {
                    assertThatThrownBy(
                                    () -> rollcall.httpClient().newCall(request).execute())
                            .hasMessageContainingAll("registryTls", "rollcall.tls")
                            .hasMessageNotContaining("tls.md");
                }
            }
        }
    }

    private static String fillAddresses(String pattern) {
        return pattern.formatted("127.0.0.1:1", "localhost:2");
    }

    private static String captureStartupLog(RollcallBuilder builder) {
        try (StandardError log = StandardError.capture()) {
            builder.build().close();
            return log.text();
        }
    }
}
