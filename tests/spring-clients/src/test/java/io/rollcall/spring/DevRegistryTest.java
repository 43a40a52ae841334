package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.dev.EmbeddedRegistry;
import io.rollcall.spring.internal.diagnostics.InvalidSettingFailureAnalyzer;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.process.ServerProcess;
import java.util.List;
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

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues("spring.application.name=caller");
    private final ApplicationContextRunner appWithoutLibrary =
            app.withClassLoader(new FilteredClassLoader(MockRegistry.class));

    @Test
    void isStartedAndUsedIfNoRegistryIsConfigured() {
        app.run(context -> {
            registry(context)
                    .register(RegistrationRequest.of("user-service", "10.0.0.1", 8080)
                            .build());

            assertThat(context.getBean(Rollcall.class).services()).containsExactly("user-service");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.registry=http://localhost:9", "rollcall.enabled=false"})
    void isNotStartedWithARegistryOrWithoutRollcall(String property) {
        app.withPropertyValues(property)
                .run(context -> assertThat(isStarted(context)).isFalse());
    }

    @Test
    void isNotStartedIfACustomizerNamesARegistry() {
        app.withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("http://localhost:9"))
                .run(context -> assertThat(isStarted(context)).isFalse());
    }

    @Test
    void isNotStartedWithCustomRollcallBean() {
        app.withBean("mine", Rollcall.class, () -> Rollcall.connect("http://localhost:9"))
                .run(context -> assertThat(isStarted(context)).isFalse());
    }

    @Test
    void replacesConfiguredRegistryIfRequired() {
        app.withPropertyValues("rollcall.registry=http://localhost:9", "rollcall.dev-registry.enabled=true")
                .run(context -> {
                    registry(context)
                            .register(RegistrationRequest.of("user-service", "10.0.0.1", 8080)
                                    .build());

                    assertThat(context.getBean(Rollcall.class).services()).containsExactly("user-service");
                });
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
                        await().until(() -> services(registry(context)).contains("caller"));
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
                .run(context -> assertThat(registry(context).port()).isEqualTo(port));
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
    void logsWebUiUrlAndServesItUntilApplicationStops(CapturedOutput output) {
        ConfigurableApplicationContext shop = start("shop");
        MockRegistry registry = registry(shop);
        await().until(() -> services(registry).equals(List.of("shop")));
        assertThat(output).contains("Started a development registry").contains(registry.uri() + "/");

        shop.close();

        assertThat(registry.requests(RequestPattern.deregister("shop")))
                .extracting(RecordedRequest::status)
                .containsExactly(204);
        assertThat(registry.running()).isFalse();
    }

    @Test
    void startsSeparateRegistryPerApplication() {
        try (ConfigurableApplicationContext orders = start("orders");
                ConfigurableApplicationContext users = start("users")) {
            await().until(() -> services(registry(orders)).equals(List.of("orders")));
            await().until(() -> services(registry(users)).equals(List.of("users")));

            orders.close();

            assertThat(registry(users).running()).isTrue();
            assertThat(users.getBean(Rollcall.class).services()).containsExactly("users");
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

    private static List<String> services(MockRegistry registry) {
        return registry.instances().stream()
                .map(RegisteredInstance::serviceName)
                .toList();
    }

    private static MockRegistry registry(ApplicationContext context) {
        return context.getBean(EmbeddedRegistry.class).runningRegistry().orElseThrow();
    }

    private static boolean isStarted(ApplicationContext context) {
        return context.getBeanProvider(EmbeddedRegistry.class).stream()
                .anyMatch(registry -> registry.runningRegistry().isPresent());
    }

    private static FailureAnalysis analyzeFailure(AssertableApplicationContext context) {
        Throwable failure = requireNonNull(context.getStartupFailure());
        return requireNonNull(new InvalidSettingFailureAnalyzer(new MockEnvironment()).analyze(failure));
    }
}
