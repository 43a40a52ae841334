package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Tests what an application's own {@code @SpringBootTest} registers. Also runs on Spring Boot 3.5. */
class SpringBootTestsTest {
    private static final String OLD_PORT = "spring.cloud.consul.discovery.port=${server.port}";

    @ParameterizedTest
    @ValueSource(
            classes = {
                MockServlet.class,
                MockServletWithOldPort.class,
                MockWebFluxWithOldPort.class,
                ApplicationsPort.class
            })
    void registersNothingWithoutServer(Class<?> test) {
        runTest(
                test,
                context -> assertThat(context.getBean(Rollcall.class).registrations())
                        .isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            classes = {ExplicitPort.class, ApplicationsPortWithOwnRegistry.class, ApplicationsPortWithInitializer.class
            })
    void registersWithoutServerIfTestSetsPortOrRegistry(Class<?> test) {
        runTest(
                test,
                context -> assertThat(context.getBean(Rollcall.class).registrations())
                        .hasSize(1));
    }

    @Test
    void registersInRegistryFromDynamicProperty() {
        runTest(DynamicRegistry.class, context -> {
            MockRegistry registry = context.getBean(MockRegistry.class);

            assertThat(context.getBean(RollcallProperties.class).registry())
                    .singleElement()
                    .asString()
                    .contains(":" + registry.port());
            await().until(() -> registry.instances("orders").size() == 1);
        });
    }

    @Test
    void registersNothingIfDynamicPropertyDisablesRegistration() {
        runTest(
                DynamicOptOut.class,
                context -> assertThat(context.getBean(Rollcall.class).registrations())
                        .isEmpty());
    }

    private static void runTest(Class<?> test, Consumer<ApplicationContext> assertions) {
        TestContext context = new TestContextManager(test).getTestContext();
        try {
            assertions.accept(context.getApplicationContext());
        } finally {
            context.markApplicationContextDirty(null);
        }
    }

    @TestPropertySource(
            properties = {
                "spring.application.name=orders",
                "spring.cloud.consul.port=1",
                "server.address=127.0.0.1",
                "rollcall.drain-delay=0s"
            })
    static class ConsulSettings {}

    @SpringBootTest(classes = OldSettingsTest.OnlyRollcall.class, properties = "server.port=8080")
    static class MockServlet extends ConsulSettings {}

    @TestPropertySource(properties = OLD_PORT)
    static class MockServletWithOldPort extends MockServlet {}

    @TestPropertySource(properties = {OLD_PORT, "spring.main.web-application-type=reactive"})
    static class MockWebFluxWithOldPort extends MockServlet {}

    @TestPropertySource(properties = "rollcall.instance.port=8080")
    static class ExplicitPort extends MockServlet {}

    @SpringBootTest(classes = {OldSettingsTest.OnlyRollcall.class, OptOutRegistrar.class})
    static class DynamicOptOut extends ExplicitPort {}

    @SpringBootTest(
            classes = {TestApplication.class, RegistryContainer.class},
            webEnvironment = WebEnvironment.RANDOM_PORT,
            properties = {"rollcall.server.shed-load=true", "rollcall.report-load=true"})
    static class DynamicRegistry extends ConsulSettings {}

    /** The port and the registry are those of the application, and not of the test. */
    @SpringBootTest(classes = {OldSettingsTest.OnlyRollcall.class, ApplicationSettings.class})
    static class ApplicationsPort extends ConsulSettings {}

    @TestPropertySource(properties = "rollcall.registry=consul://127.0.0.1:1")
    static class ApplicationsPortWithOwnRegistry extends ApplicationsPort {}

    @ContextConfiguration(initializers = RegistryInitializer.class)
    static class ApplicationsPortWithInitializer extends ApplicationsPort {}

    static class RegistryInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            TestPropertyValues.of("rollcall.registry=consul://127.0.0.1:1").applyTo(context);
        }
    }

    static class ApplicationSettings {
        @Bean
        static BeanFactoryPostProcessor applicationProperties(ConfigurableEnvironment environment) {
            return beans -> environment
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            "application",
                            Map.of("rollcall.instance.port", "8080", "rollcall.registry", "consul://127.0.0.1:1")));
        }
    }

    static class OptOutRegistrar implements DynamicPropertyRegistrar {
        @Override
        public void accept(DynamicPropertyRegistry properties) {
            properties.add("spring.cloud.consul.discovery.register", () -> false);
        }
    }

    static class RegistryContainer {
        @Bean
        MockRegistry registry() {
            return MockRegistry.start();
        }

        @Bean
        DynamicPropertyRegistrar registryPort(MockRegistry registry) {
            return properties -> properties.add("spring.cloud.consul.port", registry::port);
        }
    }
}
