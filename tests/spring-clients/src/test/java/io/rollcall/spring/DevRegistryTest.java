package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RegistryCallEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.diagnostics.InvalidSettingFailureAnalyzer;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.process.ServerProcess;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** Tests the in-process registry that an application starts for development. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class DevRegistryTest {
    private static final String STARTED = "Started a development registry";

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues("spring.application.name=caller");
    private final ApplicationContextRunner appWithoutLibrary =
            app.withClassLoader(new FilteredClassLoader(MockRegistry.class));

    @Test
    void isStartedAndUsedIfNoRegistryIsConfigured(CapturedOutput output) {
        app.run(context -> assertUsesStartedRegistry(context, output));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.registry=http://localhost:9", "rollcall.enabled=false"})
    void isNotStartedWithARegistryOrWithoutRollcall(String property, CapturedOutput output) {
        assertStartsNoRegistry(app.withPropertyValues(property), output);
    }

    @Test
    void isNotStartedIfACustomizerNamesARegistry(CapturedOutput output) {
        assertStartsNoRegistry(
                app.withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("http://localhost:9")),
                output);
    }

    @Test
    void isNotStartedWithCustomRollcallBean(CapturedOutput output) {
        assertStartsNoRegistry(
                app.withBean("mine", Rollcall.class, () -> Rollcall.connect("http://localhost:9")), output);
    }

    @Test
    void replacesConfiguredRegistryIfRequired(CapturedOutput output) {
        app.withPropertyValues("rollcall.registry=http://localhost:9", "rollcall.dev-registry.enabled=true")
                .run(context -> assertUsesStartedRegistry(context, output));
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry", "also-register-in", "fallback"})
    void keepsApplicationOutOfSharedRegistryButDiscoversFromIt(String key) {
        try (MockRegistry sharedRegistry = Fleet.registry()) {
            sharedRegistry.add("user-service", "http://10.0.0.1:8080");
            app.withPropertyValues(
                            "rollcall.dev-registry.enabled=true",
                            "rollcall." + key + "=" + sharedRegistry.uri(),
                            "rollcall.also-discover-from=" + sharedRegistry.uri(),
                            "rollcall.instance.port=7001",
                            "rollcall.drain-delay=0s")
                    .run(context -> {
                        Rollcall rollcall = context.getBean(Rollcall.class);
                        await().until(() -> rollcall.services().contains("caller"));
                        rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);
                    });

            assertThat(sharedRegistry.requests(RequestPattern.register("caller")))
                    .isEmpty();
        }
    }

    @Test
    void cannotBeRequiredIfCustomizerSetsRegistry() {
        app.withPropertyValues("rollcall.dev-registry.enabled=true")
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("http://localhost:9"))
                .run(context -> assertThat(analyzeFailure(context).getDescription())
                        .isEqualTo("rollcall.dev-registry.enabled: true (expected: false if a"
                                + " RollcallBuilderCustomizer sets a registry)"));
    }

    @Test
    void requiresRegistryIfLibraryIsMissing() {
        appWithoutLibrary.run(context -> {
            assertThat(analyzeFailure(context).getDescription()).startsWith("rollcall.registry: none (expected:");
            assertThat(analyzeFailure(context).getAction())
                    .contains("Set rollcall.registry", "io.rollcall:rollcall-mock-registry");
        });
    }

    @Test
    void cannotBeRequiredWithoutItsLibrary() {
        appWithoutLibrary
                .withPropertyValues("rollcall.registry=http://localhost:9", "rollcall.dev-registry.enabled=true")
                .run(context -> {
                    assertThat(analyzeFailure(context).getDescription())
                            .startsWith("rollcall.dev-registry.enabled: true");
                    assertThat(analyzeFailure(context).getAction())
                            .startsWith("Add io.rollcall:rollcall-mock-registry");
                });
    }

    @Test
    void listensOnTheConfiguredPort() {
        int port = ServerProcess.freePort();

        app.withPropertyValues("rollcall.dev-registry.port=" + port)
                .run(context -> assertThat(registryUrl(context)).hasPort(port));
    }

    @Test
    void reportsPortInUseAndExplainsHowToShareRegistry() {
        try (MockRegistry otherRegistry = MockRegistry.start()) {
            app.withPropertyValues("rollcall.dev-registry.port=" + otherRegistry.port())
                    .run(context -> {
                        assertThat(analyzeFailure(context).getDescription())
                                .isEqualTo("rollcall.dev-registry.port: " + otherRegistry.port()
                                        + " (expected: a free port)");
                        assertThat(analyzeFailure(context).getAction())
                                .contains("set rollcall.registry to http://localhost:" + otherRegistry.port());
                    });
        }
    }

    @Test
    void reportsPortOutOfRange() {
        app.withPropertyValues("rollcall.dev-registry.port=65536")
                .run(context -> assertThat(analyzeFailure(context).getDescription())
                        .isEqualTo("rollcall.dev-registry.port: 65536 (expected: 0 to 65535)"));
    }

    @Test
    void stopsOnlyAfterApplicationHasDeregistered() {
        List<RegistryCallEvent> calls = new CopyOnWriteArrayList<>();
        InstrumentationListener listener = new InstrumentationListener() {
            @Override
            public void onRegistryCall(RegistryCallEvent event) {
                calls.add(event);
            }
        };
        int port = ServerProcess.freePort();

        app.withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.listener(listener))
                .withPropertyValues(
                        "rollcall.dev-registry.port=" + port, "rollcall.instance.port=7001", "rollcall.drain-delay=0s")
                .run(context -> await().until(() -> services(context).contains("caller")));

        assertThat(calls)
                .filteredOn(call -> call.operation() == RegistryCallEvent.Operation.DEREGISTER)
                .singleElement()
                .returns(null, RegistryCallEvent::failure);
        assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> new Socket("127.0.0.1", port).close());
    }

    @Test
    void startsSeparateRegistryPerApplication() {
        try (ConfigurableApplicationContext orders = start("orders");
                ConfigurableApplicationContext users = start("users")) {
            await().until(() -> services(orders).equals(List.of("orders")));
            await().until(() -> services(users).equals(List.of("users")));

            orders.close();

            assertThat(services(users)).containsExactly("users");
        }
    }

    private static ConfigurableApplicationContext start(String name) {
        return new SpringApplicationBuilder(TestApplication.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=" + name,
                        "rollcall.instance.host=127.0.0.1",
                        "rollcall.instance.port=7001",
                        "rollcall.drain-delay=0s")
                .run();
    }

    private static List<String> services(ApplicationContext context) {
        return context.getBean(Rollcall.class).services();
    }

    private static URI registryUrl(ApplicationContext context) {
        return URI.create(context.getBean(Rollcall.class).discoveryRegistries().getFirst());
    }

    private static void assertUsesStartedRegistry(ApplicationContext context, CapturedOutput output) {
        assertThat(output).contains(STARTED).contains(registryUrl(context) + "/");
        try (Rollcall other = Rollcall.builder()
                .registry(registryUrl(context).toString())
                .drainDelay(Duration.ZERO)
                .build()) {
            ServiceInstance instance = ServiceInstance.named("user-service")
                    .host("127.0.0.1")
                    .port(8080)
                    .build();
            other.register(instance).awaitUp(AWAIT_TIMEOUT);

            assertThat(services(context)).containsExactly("user-service");
        }
    }

    private static void assertStartsNoRegistry(ApplicationContextRunner runner, CapturedOutput output) {
        runner.run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain(STARTED);
    }

    private static FailureAnalysis analyzeFailure(AssertableApplicationContext context) {
        Throwable failure = requireNonNull(context.getStartupFailure());
        return requireNonNull(new InvalidSettingFailureAnalyzer(new MockEnvironment()).analyze(failure));
    }
}
