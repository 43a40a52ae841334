package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.security.Credentials;
import io.rollcall.spring.autoconfigure.PropertyRefreshListener;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRefreshAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLParameters;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;

/** Properties of the connections to the registry and to other services. */
class ConnectionSettingsTest {
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class, SslAutoConfiguration.class));
    private final ApplicationContextRunner appWithRegistry =
            app.withPropertyValues("rollcall.registry=http://localhost:9");

    @Test
    void userAndPasswordAreReadForEachRequest() throws IOException {
        List<String> authorizations = new CopyOnWriteArrayList<>();
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            HttpInstance.sendResponse(exchange, 200, "{\"services\":[]}");
        });
        registry.start();
        Map<String, Object> vault = new ConcurrentHashMap<>(Map.of("user", "shop", "password", "first-secret"));
        try {
            app.withInitializer(context -> context.getEnvironment()
                            .getPropertySources()
                            .addFirst(new MapPropertySource("vault", vault)))
                    .withPropertyValues(
                            "rollcall.registry=http://127.0.0.1:"
                                    + registry.getAddress().getPort(),
                            "rollcall.request-timeout=" + AWAIT_TIMEOUT,
                            "rollcall.username=${user}",
                            "rollcall.password=${password}")
                    .run(context -> {
                        Rollcall rollcall = context.getBean(Rollcall.class);
                        rollcall.services();
                        vault.putAll(Map.of("user", "shop-2", "password", "next-secret"));
                        rollcall.services();
                        vault.clear();
                        rollcall.services();
                    });
        } finally {
            registry.stop(0);
        }

        assertThat(authorizations)
                .containsExactly(
                        Credentials.basic("shop", "first-secret").authorization(),
                        Credentials.basic("shop-2", "next-secret").authorization(),
                        Credentials.basic("shop-2", "next-secret").authorization());
    }

    @Test
    void userAndPasswordAreSentToTheRegistryAndNeverPrinted() throws IOException {
        List<String> authorizations = new CopyOnWriteArrayList<>();
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        registry.start();
        try {
            app.withPropertyValues(
                            "rollcall.registry=http://127.0.0.1:"
                                    + registry.getAddress().getPort(),
                            "rollcall.username=shop",
                            "rollcall.password=very-secret",
                            "rollcall.discovery.prefetch=user-service")
                    .run(context -> await().until(() -> !authorizations.isEmpty()));
        } finally {
            registry.stop(0);
        }

        assertThat(authorizations)
                .containsOnly("Basic "
                        + Base64.getEncoder().encodeToString("shop:very-secret".getBytes(StandardCharsets.UTF_8)));
    }

    /** {@code @DynamicPropertySource} can set a {@code Path} object, and Spring Cloud's refresh compares all values. */
    @Test
    void acceptsPathObjectAsFileProperty(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "secret");
        appWithRegistry
                .withConfiguration(AutoConfigurations.of(RollcallRefreshAutoConfiguration.class))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("test", Map.of("rollcall.token-file", file))))
                .run(context -> assertThat(context).hasSingleBean(PropertyRefreshListener.class));
    }

    @Test
    void probesAreServedForApplicationsWithoutAWebServer() {
        appWithRegistry
                .withPropertyValues("rollcall.probes.port=0")
                .run(context -> assertThat(context.getBean(Rollcall.class).probeAddress())
                        .isNotNull());
    }

    @Test
    void usesSslBundleForRegistryTls() {
        appWithRegistry
                .withPropertyValues(
                        "rollcall.tls.bundle=registry",
                        "spring.ssl.bundle.pem.registry.truststore.certificate=classpath:tls/authority.pem")
                .run(context -> assertThat(context).hasSingleBean(Rollcall.class));
    }

    @Test
    @Tag("extended")
    void callsRegistryWithKeysAndTrustOfBundle(@TempDir Path folder) throws Exception {
        Certificate certificate = Certificate.of("127.0.0.1");
        Path store = writeKeyStore(certificate.heldCertificate(), folder.resolve("own.p12"));
        HttpsServer registry = startRegistry(certificate);
        try {
            withBundle(registry, store)
                    .run(context -> assertThat(context.getBean(Rollcall.class).services())
                            .isEmpty());
        } finally {
            registry.stop(0);
        }
    }

    /** Simulates what Spring Boot does when the files of a bundle with {@code reload-on-update} change. */
    @Test
    @Tag("extended")
    void usesReloadedSslBundleForNextConnection(@TempDir Path folder) throws Exception {
        Certificate newCertificate = Certificate.of("127.0.0.1");
        Path expiredStore = writeKeyStore(Certificate.of("127.0.0.1").heldCertificate(), folder.resolve("expired.p12"));
        Path store = writeKeyStore(newCertificate.heldCertificate(), folder.resolve("own.p12"));
        HttpsServer registry = startRegistry(newCertificate);
        try {
            withBundle(registry, expiredStore).run(context -> {
                JksSslStoreDetails details = new JksSslStoreDetails("PKCS12", null, "file:" + store, "changeit");
                context.getBean(SslBundleRegistry.class)
                        .updateBundle("registry", SslBundle.of(new JksSslStoreBundle(details, details)));

                assertThat(context.getBean(Rollcall.class).services()).isEmpty();
            });
        } finally {
            registry.stop(0);
        }
    }

    private ApplicationContextRunner withBundle(HttpsServer registry, Path store) {
        return app.withPropertyValues(
                "rollcall.registry=https://127.0.0.1:" + registry.getAddress().getPort(),
                "rollcall.request-timeout=20s",
                "rollcall.tls.bundle=registry",
                "spring.ssl.bundle.jks.registry.keystore.location=file:" + store,
                "spring.ssl.bundle.jks.registry.keystore.password=changeit",
                "spring.ssl.bundle.jks.registry.keystore.type=PKCS12",
                "spring.ssl.bundle.jks.registry.truststore.location=file:" + store,
                "spring.ssl.bundle.jks.registry.truststore.password=changeit",
                "spring.ssl.bundle.jks.registry.truststore.type=PKCS12");
    }

    /** Starts a registry that presents the certificate and requires the same certificate from clients. */
    private static HttpsServer startRegistry(Certificate certificate) throws IOException {
        HttpsServer registry = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.setHttpsConfigurator(new HttpsConfigurator(certificate.context()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters tls = getSSLContext().getDefaultSSLParameters();
                tls.setNeedClientAuth(true);
                parameters.setSSLParameters(tls);
            }
        });
        registry.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            HttpInstance.sendResponse(exchange, 200, "{\"services\":[]}");
        });
        registry.start();
        return registry;
    }

    private static Path writeKeyStore(HeldCertificate identity, Path file)
            throws IOException, GeneralSecurityException {
        char[] password = "changeit".toCharArray();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        keys.setKeyEntry(
                "own", identity.keyPair().getPrivate(), password, new X509Certificate[] {identity.certificate()});
        try (OutputStream out = Files.newOutputStream(file)) {
            keys.store(out, password);
        }
        return file;
    }

    /** If Rollcall used both the properties and the bean, it would reject the two kinds of credentials. */
    @Test
    void connectionDetailsBeanOverridesProperties() {
        try (MockRegistry registry = Fleet.registry()) {
            appWithRegistry
                    .withPropertyValues("rollcall.username=shop", "rollcall.password=very-secret")
                    .withBean(RollcallConnectionDetails.class, () -> new RollcallConnectionDetails() {
                        @Override
                        public List<String> registry() {
                            return List.of(registry.uri().toString());
                        }

                        @Override
                        public String token() {
                            return "of-the-test";
                        }
                    })
                    .run(context -> assertThat(context.getBean(Rollcall.class).services())
                            .isEmpty());

            assertThat(registry.requests()).isNotEmpty();
        }
    }

    @Test
    void customizerReplacesRegistryOfPropertiesButNotOfConnectionDetails() {
        ApplicationContextRunner customizedApp = app.withPropertyValues("rollcall.registry=http://127.0.0.1:1")
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("http://127.0.0.1:2"));
        RollcallConnectionDetails details = () -> List.of("http://127.0.0.1:3", "http://127.0.0.1:4");

        customizedApp.run(context -> assertThat(context.getBean(Rollcall.class).discoveryRegistries())
                .containsExactly("http://127.0.0.1:2"));
        customizedApp
                .withBean(RollcallConnectionDetails.class, () -> details)
                .run(context -> assertThat(context.getBean(Rollcall.class)
                                .discoveryRegistries()
                                .get(0))
                        .contains(":3", ":4")
                        .doesNotContain(":1", ":2"));
    }

    @Test
    void opensCircuitBreakerAsConfigured() {
        try (MockRegistry registry = Fleet.registry();
                Fleet users = Fleet.start(registry, "user-service")) {
            users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 500, "broken"));
            app.withPropertyValues(
                            "rollcall.registry=" + registry.uri(),
                            "rollcall.defaults.outlier-detection.enabled=false",
                            "rollcall.circuit-breaker.minimum-number-of-calls=2",
                            "rollcall.circuit-breaker.sliding-window-size=2")
                    .run(context -> {
                        OkHttpClient client = context.getBean(Rollcall.class).httpClient();
                        Request request = new Request.Builder()
                                .url("http://user-service/")
                                .build();
                        client.newCall(request).execute().close();
                        client.newCall(request).execute().close();

                        assertThatThrownBy(() -> client.newCall(request).execute())
                                .hasMessageContaining("circuit breaker");
                        assertThat(users.requests()).isEqualTo(2);
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.tls.trust=missing.pem", "rollcall.tls.bundle=broken"})
    void needsNoCertificateUnlessSomeRegistryHasConnection(String property) {
        ApplicationContextRunner trainingRun = appWithRegistry.withPropertyValues(
                property,
                "spring.ssl.bundle.pem.broken.truststore.certificate=/no/such.pem",
                "rollcall.registry=static:;");

        trainingRun.run(context -> assertThat(context).hasNotFailed());
        trainingRun
                .withPropertyValues("rollcall.also-discover-from=https://127.0.0.1:1")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("rollcall.tls"));
        trainingRun
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("https://127.0.0.1:1"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("rollcall.tls"));
    }

    @ParameterizedTest
    @CsvSource({"shop, 'very-secret\nline', rollcall.password", "shop:1, very-secret, rollcall.username"})
    void namesInvalidCredentialWithoutItsValue(String user, String password, String property) {
        appWithRegistry
                .withPropertyValues("rollcall.username=" + user, "rollcall.password=" + password)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("InvalidSettingException: " + property + ": not shown")
                        .hasMessageNotContaining("very-secret"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall.username=shop            | rollcall.password: not set. A user name and a password work only together.
            rollcall.password=very-secret     | rollcall.username: not set.
            rollcall.tls.bundle=none          | rollcall.tls.bundle: "none" (expected: one of [broken])
            rollcall.tls.bundle=broken        | rollcall.tls.bundle: Could not load
            rollcall.tls.certificate=a.pem    | rollcall.tls.private-key: not set.
            rollcall.tls.trust=missing.pem    | rollcall.tls: missing.pem: the file cannot be read
            rollcall.http.keep-alive=0s       | rollcall.http.keep-alive: 0ms (expected: > 0)
            rollcall.http.deadline-headers=a b | rollcall.http.deadline-headers: "a b" (expected: a header name
            rollcall.circuit-breaker.failure-rate-threshold=0 | rollcall.circuit-breaker.failure-rate-threshold: 0.0 (expected: failureRateThreshold
            rollcall.probes.port=99999        | rollcall.probes.port: 99999 (expected: 0 to 65535)
            rollcall.health-checks.rise=0     | rollcall.health-checks.rise: 0 (expected:
            rollcall.health-checks.interval=0 | rollcall.health-checks.interval: 0ms (expected: > 0)
            rollcall.discovery.own-service=a b | rollcall.discovery.own-service: "a b" (expected:
            """)
    void reportsInvalidSettingWithNameValueAndRule(String property, String message) {
        appWithRegistry
                .withPropertyValues(property, "spring.ssl.bundle.pem.broken.truststore.certificate=/no/such.pem")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("InvalidSettingException: " + message)
                        .satisfies(failure -> assertThat(failure).hasMessageNotContaining("very-secret")));
    }
}
