package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests applications that have switched to Rollcall and never had a key of the old client. */
class OldClientDefaultsTest {
    private static final String NO_DEV_REGISTRY = "rollcall.dev-registry.enabled=false";

    @ParameterizedTest
    @CsvSource({"eureka, localhost:8761", "consul, localhost:8500", "nacos, localhost:8848"})
    void usesDefaultAddressOfTheOnlyBackend(String backend, String address) {
        appWithBackends(backend)
                .withPropertyValues(NO_DEV_REGISTRY)
                .run(context -> assertThat(registry(context)).startsWith(backend + "://" + address));
    }

    @Test
    void failsIfSeveralBackendsArePresent() {
        appWithBackends("eureka", "consul")
                .withPropertyValues(NO_DEV_REGISTRY)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("rollcall.registry: none"));
    }

    @Test
    void prefersDevelopmentRegistry() {
        appWithBackends("eureka").run(context -> assertThat(registry(context)).startsWith("http://"));
    }

    @Test
    void appliesNoDefaultIfCodeSetsTheRegistry() {
        appWithBackends("consul")
                .withPropertyValues("spring.application.name=order_service", "spring.config.import=consul:agent:1")
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.registry("consul://127.0.0.1:1"))
                .run(context -> {
                    assertThat(registry(context)).isEqualTo("consul://127.0.0.1:1");
                    assertThat(context.getBean(RollcallRegistration.class).service())
                            .isEqualTo("order_service");
                });
    }

    @ParameterizedTest
    @CsvSource({", PT10S", "PT0S, PT0S", "PT20S, PT20S"})
    void appliesShutdownWaitOfNacosUnlessCodeSetsDrainDelay(Duration customDelay, Duration expectedDelay) {
        AtomicReference<RollcallBuilder> customizedBuilder = new AtomicReference<>();
        appWithBackends("nacos")
                .withPropertyValues(NO_DEV_REGISTRY)
                .withBean(
                        RollcallBuilderCustomizer.class,
                        () -> builder ->
                                customizedBuilder.set(customDelay == null ? builder : builder.drainDelay(customDelay)))
                .run(context -> assertThat(InternalRollcall.settings(customizedBuilder.get())
                                .drainDelay())
                        .isEqualTo(expectedDelay));
    }

    @Test
    void registersAtImportedAgentUnderTheOldName() {
        try (MockRegistry agent = MockRegistry.start()) {
            appWithBackends("consul")
                    .withPropertyValues(
                            "spring.application.name=order_service",
                            "spring.config.import=optional:consul:127.0.0.1:" + agent.port(),
                            "rollcall.instance.port=8080",
                            "rollcall.drain-delay=0s")
                    .run(context ->
                            await().until(() -> agent.instances("order-service").size() == 1));
        }
    }

    private static String registry(ApplicationContext context) {
        return context.getBean(Rollcall.class).discoveryRegistries().get(0);
    }

    /** Returns an application in which only the given backends are visible. */
    private static ApplicationContextRunner appWithBackends(String... backends) {
        String[] hiddenPackages = Stream.of("eureka", "consul", "nacos")
                .filter(backend -> !List.of(backends).contains(backend))
                .map(backend -> "io.rollcall." + backend)
                .toArray(String[]::new);
        return new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(hiddenPackages))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class));
    }
}
