package io.rollcall.spring.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsExchange;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.RollcallDiscoveryClientAutoConfiguration;
import io.rollcall.spring.testing.PropertyMetadata;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.commons.logging.impl.NoOpLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.bootstrap.TextEncryptorBindHandler;
import org.springframework.cloud.bootstrap.encrypt.KeyProperties;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/**
 * Gives the same settings to the config server lookup and to the application. The exceptions are listed in
 * docs/integrations/spring-cloud.md.
 */
class LookupComparisonTest {
    private static final String TOKEN = "example-token-1234";
    private static final String SERVER = "http://127.0.0.1:8888";
    private static final String STATIC_REGISTRY = "rollcall.registry=static:config=127.0.0.1:8888";
    private static final Certificate CERTIFICATE = Certificate.shared("127.0.0.1");
    private static final TextEncryptor ENCRYPTOR = new EncryptorFactory().create("example-key");

    /** The first property of each row is the one under test. Without that property, the result is different. */
    private static final List<String> CONNECTION_SETTINGS = """
            rollcall.registry=static:config=127.0.0.1:8888,127.0.0.1:8889
            rollcall.also-discover-from=static:config=127.0.0.1:8889 rollcall.registry=static:other=127.0.0.1:8888
            rollcall.fallback=static:config=127.0.0.1:8889 rollcall.registry=http://127.0.0.1:1
            rollcall.allowed-networks=10.0.0.0/8,fd00::/8 rollcall.registry=static:config=127.0.0.1:8888,10.0.0.1:8888
            rollcall.service-tls.secure-services=other,config rollcall.registry=static:config=127.0.0.1:8888
            rollcall.token=${token} rollcall.registry=http://${address}
            rollcall.token-file=${folder}/token rollcall.registry=http://${address}
            rollcall.username=shop rollcall.password=${token} rollcall.registry=eureka://${address}
            rollcall.password=${token} rollcall.username=shop rollcall.registry=eureka://${address}
            rollcall.tls.trust=${folder}/certificate.pem rollcall.registry=https://${tls-address}
            eureka.client.service-url.defaultZone=http://shop:${token}@${address}/eureka
            spring.cloud.consul.discovery.acl-token=${token} spring.cloud.consul.host=127.0.0.1 spring.cloud.consul.port=${port}
            """.lines().toList();

    /** The lookup cannot do without these settings. It can do without all others, if they are not known yet. */
    private static final String REQUIRED_SETTINGS = "rollcall\\.(registry|username|password|tls\\..+)";

    private static final Map<String, String> TYPES = PropertyMetadata.readTypes();

    @TempDir
    static Path folder;

    private static MockRegistry registry;
    private static MockRegistry tlsRegistry;

    private final KeyProperties keyProperties = new KeyProperties();

    @BeforeAll
    static void startRegistries() throws IOException {
        registry = MockRegistry.builder().token(TOKEN).start();
        registry.add("config", SERVER);
        tlsRegistry = MockRegistry.builder().tls(CERTIFICATE.context()).start();
        tlsRegistry.add("config", SERVER);
        Files.writeString(folder.resolve("token"), TOKEN);
        Files.writeString(
                folder.resolve("certificate.pem"), CERTIFICATE.heldCertificate().certificatePem());
        Files.writeString(
                folder.resolve("key.pem"), CERTIFICATE.heldCertificate().privateKeyPkcs8Pem());
    }

    @AfterAll
    static void stopRegistries() {
        registry.close();
        tlsRegistry.close();
    }

    static List<String> connectionSettings() {
        return CONNECTION_SETTINGS;
    }

    private static Stream<String> optionalSettings() {
        return TYPES.keySet().stream().filter(name -> !name.matches(REQUIRED_SETTINGS));
    }

    /** The metadata has no group for the connection, so this test relies on a section of the reference. */
    @Test
    void coversEveryConnectionSetting() throws IOException {
        String reference = Files.readString(Path.of("../docs/reference/configuration.md"));
        String section =
                reference.substring(reference.indexOf("## Registry connection"), reference.indexOf("## Registration"));

        assertThat(TYPES.keySet())
                .filteredOn(name -> section.contains(name.replace("rollcall.", "| `") + "` |"))
                .filteredOn(name -> CONNECTION_SETTINGS.stream().noneMatch(row -> row.startsWith(name + "=")))
                .as("settings that have their own test or do not apply to the lookup")
                .containsExactlyInAnyOrder(
                        "rollcall.tls.certificate",
                        "rollcall.tls.private-key",
                        "rollcall.request-timeout",
                        "rollcall.tls.bundle",
                        "rollcall.also-register-in");
    }

    @ParameterizedTest
    @MethodSource("connectionSettings")
    void findsSameServersAsApplication(String row) {
        String name = row.substring(0, row.indexOf('='));
        MockEnvironment environment = environment(row.split(" "));
        List<URI> expectedServers = findInApplication(environment);

        assertThat(lookUp(environment)).isNotEmpty().hasSameElementsAs(expectedServers);
        if (!"Path".equals(TYPES.get(name))) {
            environment.setProperty(name, "{cipher}" + ENCRYPTOR.encrypt(environment.getRequiredProperty(name)));
            assertThat(lookUp(environment)).as("encrypted").hasSameElementsAs(expectedServers);
        }
    }

    @Test
    void presentsClientCertificate() {
        List<Principal> clients = new CopyOnWriteArrayList<>();
        try (HttpInstance server = HttpInstance.secure("registry", "r-1", CERTIFICATE, exchange -> {
            clients.add(((HttpsExchange) exchange).getSSLSession().getPeerPrincipal());
            HttpInstance.sendResponse(exchange, 403, "forbidden");
        })) {
            MockEnvironment environment = environment(
                    "rollcall.registry=https://127.0.0.1:"
                            + server.instance().build().port(),
                    "rollcall.tls.trust=${folder}/certificate.pem",
                    "rollcall.tls.certificate=${folder}/certificate.pem",
                    "rollcall.tls.private-key=${folder}/key.pem");

            assertThatThrownBy(() -> lookUp(environment)).hasStackTraceContaining("403");
            assertThat(clients)
                    .containsOnly(CERTIFICATE.heldCertificate().certificate().getSubjectX500Principal());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"${remote}", "${remote:}", "{cipher}0123"})
    void ignoresOptionalSettingsThatAreNotKnownYet(String value) {
        MockEnvironment environment = environment(STATIC_REGISTRY);
        optionalSettings()
                .forEach(name -> environment
                        .withProperty(name, value)
                        .withProperty(name.replace(".defaults.", ".services.config."), value));

        assertThat(lookUp(environment)).containsExactly(URI.create(SERVER));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eureka.client.service-url.defaultZone=http://${address} | eureka.instance. | non-secure-port prefer-ip-address lease-renewal-interval-in-seconds
            eureka.client.service-url.defaultZone=http://${address} | eureka.client.   | enabled fetch-registry register-with-eureka order
            spring.cloud.consul.port=${port}         | spring.cloud.consul.discovery. | port register tags consistency-mode
            """)
    void ignoresOldSettingsThatAreNotKnownYet(String address, String prefix, String keys) {
        MockEnvironment environment = environment(address, "rollcall.token=${token}");
        Stream.of(keys.split(" ")).forEach(key -> environment.setProperty(prefix + key, "${remote}"));

        assertThat(lookUp(environment)).containsExactly(URI.create(SERVER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.registry", "eureka.client.service-url.defaultZone", "spring.cloud.consul.host"})
    void rejectsAddressThatCannotBeDecrypted(String name) {
        for (boolean failOnError : List.of(true, false)) {
            keyProperties.setFailOnError(failOnError);

            assertThatThrownBy(() -> lookUp(environment(name + "={cipher}0123")))
                    .hasMessageStartingWith("rollcall.registry: cannot be decrypted");
        }
    }

    private static MockEnvironment environment(String... settings) {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("token", TOKEN)
                .withProperty("folder", folder.toString())
                .withProperty("port", Integer.toString(registry.port()))
                .withProperty("address", "127.0.0.1:${port}")
                .withProperty("tls-address", "127.0.0.1:" + tlsRegistry.port())
                .withProperty("rollcall.request-timeout", "1m")
                .withProperty("rollcall.discovery.lookup-timeout", "1m");
        Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .forEach(parts -> environment.setProperty(parts[0], parts[1]));
        return environment;
    }

    private List<URI> lookUp(MockEnvironment environment) {
        Binder binder = Binder.get(environment);
        BindHandler decryptor = new TextEncryptorBindHandler(ENCRYPTOR, keyProperties);
        ConfigServerFilter filter = new ConfigServerFilter("config", binder, decryptor, new NoOpLog());
        return toUris(
                filter.selectServers(ConfigServerDiscovery.InRegistry.fetchInstances("config", binder, decryptor)));
    }

    private static List<URI> findInApplication(MockEnvironment settings) {
        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(
                        RollcallAutoConfiguration.class, RollcallDiscoveryClientAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .initializers(context -> context.getEnvironment().merge(settings))
                .run()) {
            return toUris(app.getBean(DiscoveryClient.class).getInstances("config"));
        }
    }

    private static List<URI> toUris(List<ServiceInstance> servers) {
        return servers.stream().map(ServiceInstance::getUri).toList();
    }
}
