package io.rollcall.spring;

import static io.rollcall.spring.SmallApplication.start;
import static io.rollcall.spring.SmallApplication.startWithoutWeb;
import static io.rollcall.spring.TestApplication.get;
import static io.rollcall.spring.TestApplication.port;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.StartedThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Applications against a registry, over real sockets. */
@Isolated("reads what the process prints")
class RollcallRegistrationTest {

    private final MockRegistry registry = MockRegistry.start();
    private final URI uri = registry.uri();

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void registersWebServerPort() {
        try (ConfigurableApplicationContext app = start(
                "order-service",
                uri,
                "rollcall.instance.version=1.4.0",
                "rollcall.instance.env=prod",
                "rollcall.instance.zone=eu-1a",
                "rollcall.instance.weight=50",
                "rollcall.instance.metadata.team=orders")) {
            RegisteredInstance instance = awaitRegistration("order-service");

            assertThat(instance.port()).isEqualTo(port(app));
            assertThat(instance.ip()).isEqualTo("127.0.0.1");
            assertThat(instance.secure()).isFalse();
            assertThat(instance.metadata())
                    .containsEntry("version", "1.4.0")
                    .containsEntry("env", "prod")
                    .containsEntry("zone", "eu-1a")
                    .containsEntry("weight", "50")
                    .containsEntry("team", "orders");
        }
    }

    /** The registry runs on loopback, so Rollcall would detect the loopback address by default. */
    @Test
    void registersWebServerBindAddress() throws SocketException {
        String address = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(candidate -> candidate instanceof Inet4Address && !candidate.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElse(null);
        assumeThat(address).as("an address beside the loopback one").isNotNull();

        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(SmallApplication.class)
                .run(
                        "--spring.application.name=order-service",
                        "--rollcall.registry=" + uri,
                        "--rollcall.drain-delay=0s",
                        "--server.address=" + address,
                        "--server.port=0")) {
            assertThat(awaitRegistration("order-service").ip()).isEqualTo(address);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void continuesAsCallerIfRegistryIsReadOnly(CapturedOutput output) {
        URI list = URI.create("static:user-service=10.0.0.1:8080,10.0.0.2:8080");
        try (ConfigurableApplicationContext app = start("order-service", list)) {
            assertThat(app.getBean(RollcallRegistration.class).current()).isEmpty();
            assertThat(app.getBean(Rollcall.class).service("user-service").instances())
                    .hasSize(2);
        }
        assertThat(output.getOut())
                .containsOnlyOnce("This application is not registered, because its registry only lists")
                .containsOnlyOnce("Callers will not see its rollcall.instance properties");
    }

    @Test
    void registersInAdditionalRegistryDuringMigration() {
        try (MockRegistry otherRegistry = MockRegistry.start();
                ConfigurableApplicationContext app = start(
                        "order-service",
                        uri,
                        "rollcall.also-register-in=" + otherRegistry.uri(),
                        "rollcall.also-discover-from=static:user-service=10.0.0.1:8080,10.0.0.2:8080")) {
            awaitRegistration("order-service");
            await().until(() -> otherRegistry.instances("order-service").size() == 1);
            assertThat(app.getBean(Rollcall.class).service("user-service").instances())
                    .hasSize(2);
        }
    }

    @Test
    void usesFallbackWhileRegistryIsUnreachable() {
        registry.stop();
        try (ConfigurableApplicationContext app =
                start("order-service", uri, "rollcall.fallback=static:user-service=10.0.0.1:8080,10.0.0.2:8080")) {
            assertThat(app.getBean(Rollcall.class).service("user-service").instances())
                    .hasSize(2);
        }
    }

    @Test
    void registersActuatorPathAsMetadata() {
        try (ConfigurableApplicationContext app =
                TestApplication.start("order-service", uri, "server.servlet.context-path=/shop")) {
            assertThat(awaitRegistration("order-service").metadata())
                    .containsEntry("management.context-path", "/shop/actuator")
                    .doesNotContainKey("management.port");
        }
    }

    @Test
    void registersManagementPortAsMetadata() {
        try (ConfigurableApplicationContext app = TestApplication.start(
                "order-service", uri, "management.server.port=0", "management.endpoints.web.base-path=/")) {
            String port = app.getEnvironment().getRequiredProperty("local.management.port");

            RegisteredInstance instance = awaitRegistration("order-service");

            assertThat(instance.port()).isEqualTo(port(app));
            assertThat(instance.metadata())
                    .containsEntry("management.port", port)
                    .containsEntry("management.context-path", "/");
        }
    }

    @Test
    void isDiscoveredAndCalledByAnotherApplication() throws IOException {
        try (ConfigurableApplicationContext callee = start("user-service", uri);
                ConfigurableApplicationContext caller = startWithoutWeb("caller", uri)) {
            callee.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);

            assertThat(get(caller, "http://user-service/hello")).isEqualTo("hello");
        }
    }

    @Test
    void deregistersBeforeTheWebServerStops() {
        ConfigurableApplicationContext app = TestApplication.start("order-service", uri);
        awaitRegistration("order-service");
        ShutdownProbe probe = new ShutdownProbe(
                () -> registry.instances("order-service"), "http://127.0.0.1:" + port(app) + "/hello");
        app.getBeanFactory().registerSingleton("probe", probe);
        probe.start();

        app.close();

        assertThat(probe.registeredWhenWebServerStops()).isEmpty();
        assertThat(probe.responseWhenWebServerStops()).isEqualTo("hello");
    }

    @Test
    void closingTheContextEndsAllThreads() {
        StartedThreads threads = new StartedThreads();
        threads.runTracked(() -> startCallAndClose(threads));

        await().untilAsserted(
                        () -> assertThat(threads.namesStartingWith("rollcall-")).isEmpty());
    }

    private void startCallAndClose(StartedThreads threads) {
        try (ConfigurableApplicationContext callee = TestApplication.start("user-service", uri);
                ConfigurableApplicationContext caller =
                        TestApplication.startWithoutWeb("caller", uri, "rollcall.instance.port=9")) {
            callee.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);
            assertThat(get(caller, "http://user-service/hello")).isEqualTo("hello");
            assertThat(threads.namesStartingWith("rollcall-")).isNotEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Fault: Registry requests use the application's load-balanced client, which itself depends on the registry
     * (spring-cloud-netflix#4591).
     */
    @Test
    void appsHttpClientsAreNotUsed() {
        try (ConfigurableApplicationContext app = TestApplication.builder("order-service", uri)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("client", brokenClient());
                    context.getBeanFactory()
                            .registerSingleton("rest", RestClient.builder().requestFactory((uri, method) -> {
                                throw new IOException("the application's client must not be used");
                            }));
                })
                .run()) {
            assertThat(awaitRegistration("order-service").port()).isEqualTo(port(app));
        }
    }

    /** Fault: An application without a web server never registers. */
    @Test
    void registersWithoutWebServer() {
        try (ConfigurableApplicationContext app = startWithoutWeb("worker", uri, "rollcall.instance.port=7000")) {
            assertThat(app.getBean(RollcallRegistration.class).isRunning()).isTrue();
            assertThat(awaitRegistration("worker").port()).isEqualTo(7000);
        }
        assertThat(registry.instances("worker")).isEmpty();
    }

    @Test
    void isNotRegisteredWithoutAnyPort() {
        try (ConfigurableApplicationContext app = startWithoutWeb("job", uri)) {
            RollcallRegistration registration = app.getBean(RollcallRegistration.class);

            assertThat(registration.isRunning()).isFalse();
            assertThat(registration.current()).isEmpty();
        }
    }

    @Test
    void startsWithoutTheRegistry() {
        registry.stop();

        try (ConfigurableApplicationContext app = start("order-service", uri)) {
            registry.restart();

            assertThat(awaitRegistration("order-service").port()).isEqualTo(port(app));
        }
    }

    @Test
    @Tag("extended")
    void failsFastIfConfigured() {
        registry.stop();

        assertThatThrownBy(() -> start("order-service", uri, "rollcall.fail-fast=true"))
                .hasRootCauseInstanceOf(ConnectException.class)
                .hasStackTraceContaining(RegistryException.class.getName());
    }

    @Test
    void staysRegisteredWhileContextIsPaused() {
        try (ConfigurableApplicationContext app = startWithoutWeb("worker", uri, "rollcall.instance.port=7000")) {
            awaitRegistration("worker");

            app.pause();

            assertThat(app.getBean(RollcallRegistration.class).isRunning()).isTrue();
            assertThat(registry.instances("worker")).hasSize(1);
        }
    }

    @Test
    void registersAgainWhenItIsStoppedAndStarted() {
        try (ConfigurableApplicationContext app = startWithoutWeb("worker", uri, "rollcall.instance.port=7000")) {
            awaitRegistration("worker");
            RollcallRegistration registration = app.getBean(RollcallRegistration.class);

            registration.stop();
            assertThat(registry.instances("worker")).isEmpty();
            assertThat(registration.current()).isEmpty();
            registration.start();

            assertThat(awaitRegistration("worker").port()).isEqualTo(7000);
        }
    }

    private RegisteredInstance awaitRegistration(String service) {
        return await().until(() -> registry.instances(service), list -> list.size() == 1)
                .get(0);
    }

    private static OkHttpClient brokenClient() {
        return new OkHttpClient.Builder()
                .addInterceptor(chain -> {
                    throw new IOException("the application's client must not be used");
                })
                .build();
    }
}
