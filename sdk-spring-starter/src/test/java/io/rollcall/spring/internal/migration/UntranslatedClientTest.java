package io.rollcall.spring.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Tests the old keys of Kubernetes and ZooKeeper. The tables omit the prefix {@code spring.cloud}. */
class UntranslatedClientTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kubernetes:///          | kubernetes.discovery.service-labels.expose=true | kubernetes:?selector=expose%3Dtrue
            kubernetes:///          | kubernetes.discovery.service-labels.public=     | kubernetes:?selector=public%3D
            kubernetes:?namespace=a | kubernetes.discovery.serviceLabels[a.io/b]=1 kubernetes.discovery.serviceLabels.c=2 | kubernetes:?namespace=a&selector=a.io%2Fb%3D1%2Cc%3D2
            kubernetess://me:key@a  | kubernetes.discovery.filter=false               | kubernetess://a?selector=expose%3Dtrue
            """)
    void rejectsServiceFilterAndShowsUrlWithSelector(String url, String settings, String advisedUrl) {
        assertThatThrownBy(() -> report(url, settings).check(List.of()))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(" " + advisedUrl + " ");
        report(advisedUrl, settings).check(List.of());
        report(url, settings).check(List.of("spring.cloud.kubernetes.discovery"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kubernetes:                    | discovery.enabled=true           | kubernetes:?prefer-https=true
            kubernetes:?selector=a         | loadbalancer.mode=pod            | kubernetes:?prefer-https=true&selector=a
            kubernetes:?prefer-https=false | discovery.enabled=true           | kubernetes:?prefer-https=false
            kubernetes:                    | discovery.enabled=false          | kubernetes:
            kubernetes:                    | discovery.primary-port-name=http | kubernetes:
            kubernetes:                    | config.name=orders               | kubernetes:
            consul://a                     | discovery.enabled=true           | consul://a
            """)
    void prefersHttpsOnlyIfOldClientDid(String url, String setting, String expectedUrl) {
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of("spring.cloud.kubernetes." + setting).applyTo(environment);

        assertThat(OldKubernetesClient.completeUrl(OldSettings.of(environment), url))
                .isEqualTo(expectedUrl);
    }

    @Test
    void checksAdditionalRegistryThatIsSetInCode() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.alsoDiscoverFrom("kubernetes:"))
                .withPropertyValues(
                        "rollcall.registry=static:a=127.0.0.1:9",
                        "spring.cloud.kubernetes.discovery.service-labels.a=b")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("kubernetes:?selector=a%3Db"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kubernetes:            | kubernetes.discovery.enabled=false          | rollcall.enabled=false
            kubernetes:            | kubernetes.discovery.namespaces[0]=a        | name.namespace
            kubernetes:            | kubernetes.discovery.knownSecurePorts=9443  | secure-services
            kubernetes:            | kubernetes.loadbalancer.mode=SERVICE        | calls the pods
            kubernetes:?selector=a | kubernetes.discovery.filter=false           | hides the same Services
            zookeeper://a          | zookeeper.enabled=false                     | rollcall.enabled=false
            zookeeper://a          | zookeeper.discovery.register=false          | rollcall.registration.enabled=false
            zookeeper://a          | zookeeper.discovery.root=/services/staging  | parameter "prefix"
            zookeeper://a          | zookeeper.discovery.metadata.zone=a         | rollcall.instance.metadata
            zookeeper://a          | zookeeper.connect-string=a/shop             | chroot
            zookeeper://a          | zookeeper.discovery.preferIpAddress=true    | preferIpAddress has no effect
            """)
    void warnsWithAdviceUnlessKeyIsIgnored(String url, String settings, String advice) {
        MigrationReport report = report(url, settings);

        assertThat(report.describeLostSettings(List.of())).contains(advice);
        assertThat(report.describeLostSettings(List.of("spring.cloud"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            static:a=127.0.0.1:9    | kubernetes.discovery.filter=false zookeeper.discovery.root=/a
            kubernetes:             | kubernetes.discovery.enabled=true kubernetes.discovery.filter= kubernetes.config.name=a
            kubernetes:?selector=a  | kubernetes.discovery.service-labels.a=b kubernetes.discovery.wait-cache-ready=false
            zookeeper://a           | zookeeper.discovery.root=/services zookeeper.config.root=a
            zookeeper://a?prefix=/b | zookeeper.discovery.root=/b zookeeper.connect-string=a
            """)
    void acceptsHarmlessAndReplacedKeys(String url, String settings) {
        MigrationReport report = report(url, settings);

        report.check(List.of());
        assertThat(report.describeLostSettings(List.of())).isEmpty();
    }

    @Test
    void acceptsSwitchOfStarterThatIsStillPresent(@TempDir Path classes) throws IOException {
        Files.createDirectories(classes.resolve("org/springframework/cloud/zookeeper/discovery"));
        String settings = "zookeeper.discovery.register=false zookeeper.discovery.root=/a";
        runWithClasses(
                classes,
                () -> assertThat(report("zookeeper://a", settings).describeLostSettings(List.of()))
                        .contains("discovery.root")
                        .doesNotContain("discovery.register"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            application-kubernetes.yml               | kubernetes:   | kubernetes | prod            | true
            config/application-kubernetes.properties | kubernetes:   | kubernetes | prod            | true
            application-kubernetes.yml               | kubernetes:   | kubernetes | prod,kubernetes | false
            application-kubernetes.yml               | kubernetes:   | none       | dev             | false
            application-kubernetes.yml               | zookeeper://a | kubernetes | prod            | false
            application-prod.yml                     | kubernetes:   | kubernetes | prod            | false
            """)
    void rejectsUnusedProfileThatOldStarterActivated(
            String file, String url, String platform, String profiles, boolean isRejected, @TempDir Path classes)
            throws IOException {
        Files.createDirectory(classes.resolve("config"));
        Files.writeString(classes.resolve(file), "spring.cloud.kubernetes.discovery.service-labels.expose: true");
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.main.cloud-platform", platform)
                .withProperty("spring.profiles.active", profiles);
        runWithClasses(classes, () -> {
            MigrationReport report = UntranslatedClient.createReport(environment, List.of(url));

            Throwable failure = catchThrowable(() -> report.check(List.of()));
            assertThat(String.valueOf(failure).contains("SPRING_PROFILES_ACTIVE"))
                    .isEqualTo(isRejected);
            report.check(List.of("application-kubernetes"));
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            kubernetes:            | metadata['internal']!='true'     | true
            kubernetes:            | !metadata.containsKey('private') | true
            kubernetes:?selector=a | metadata['internal']!='true'     | false
            kubernetes:            | metadata['expose']=='true'       | false
            kubernetes:            | serviceId!='kubernetes'          | false
            kubernetes:            | metadata['lane']==null           | false
            kubernetes:            | !metadata.containsKey('lane')    | false
            """)
    void rejectsLocatorExpressionThatNoLongerHidesServices(String url, String expression, boolean isRejected) {
        String locator = "gateway.server.webflux.discovery.locator.";
        MigrationReport report = report(url, locator + "enabled=true " + locator + "include-expression=" + expression);

        assertThat(catchThrowable(() -> report.check(List.of())) != null).isEqualTo(isRejected);
    }

    @ParameterizedTest
    @CsvSource({
        "kubernetes:, kubernetes, billing, true",
        "kubernetes:, kubernetes, shop, false",
        "kubernetes:, none, billing, false",
        "kubernetes:?namespace=shop, kubernetes, billing, false"
    })
    void rejectsOldNamespaceThatIsNotThePodsOwn(
            String url, String platform, String namespace, boolean isRejected, @TempDir Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("namespace"), "shop");
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.main.cloud-platform", platform)
                .withProperty("spring.cloud.kubernetes.client.namespace", namespace)
                .withProperty("spring.cloud.kubernetes.client.service-account-namespace-path", file.toString());

        MigrationReport report = UntranslatedClient.createReport(environment, List.of(url));

        assertThat(catchThrowable(() -> report.check(List.of())) != null).isEqualTo(isRejected);
    }

    @Test
    void onlyWarnsAboutUnusedProfileWithoutSignOfOldStarter(@TempDir Path classes) throws IOException {
        Files.writeString(classes.resolve("application-kubernetes.yml"), "server.port: 80");
        MockEnvironment environment = new MockEnvironment().withProperty("spring.main.cloud-platform", "kubernetes");

        runWithClasses(classes, () -> {
            MigrationReport report = UntranslatedClient.createReport(environment, List.of("kubernetes:"));

            report.check(List.of());
            assertThat(report.describeLostSettings(List.of())).contains("SPRING_PROFILES_ACTIVE");
        });
    }

    @ParameterizedTest
    @CsvSource({"all-namespaces, true", "namespaces, shop"})
    void acceptsOldNamespaceThatDiscoveryDidNotUse(String key, String value, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("namespace"), "shop");
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.main.cloud-platform", "kubernetes")
                .withProperty("spring.cloud.kubernetes.discovery." + key, value)
                .withProperty("spring.cloud.kubernetes.client.namespace", "config")
                .withProperty("spring.cloud.kubernetes.client.service-account-namespace-path", file.toString());

        MigrationReport report = UntranslatedClient.createReport(environment, List.of("kubernetes:"));

        assertThatNoException().isThrownBy(() -> report.check(List.of()));
    }

    @Test
    void acceptsProfileFileThatIsImported(@TempDir Path classes) throws IOException {
        Files.writeString(classes.resolve("application-kubernetes.properties"), "a=b");
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.main.cloud-platform", "kubernetes")
                .withProperty("spring.config.import", "classpath:application-kubernetes.properties");
        runWithClasses(classes, () -> {
            ConfigDataEnvironmentPostProcessor.applyTo(environment);

            MigrationReport report = UntranslatedClient.createReport(environment, List.of("kubernetes:"));
            assertThatNoException().isThrownBy(() -> report.check(List.of()));
        });
    }

    private void runWithClasses(Path classes, Runnable action) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            new ApplicationContextRunner().withClassLoader(loader).run(context -> action.run());
        }
    }

    private static MigrationReport report(String url, String settings) {
        MockEnvironment environment = new MockEnvironment();
        for (String setting : settings.split(" ")) {
            TestPropertyValues.of("spring.cloud." + setting).applyTo(environment);
        }
        return UntranslatedClient.createReport(environment, List.of(url));
    }
}
