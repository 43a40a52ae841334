package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registration.Registration;
import io.rollcall.spring.autoconfigure.RollcallRefreshAutoConfiguration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;

class AsynchronousEventsTest {
    private static final String STRATEGY_KEY = "rollcall.defaults.strategy";

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void registersAndRefreshesWhileEventExecutorIsStalled(WebApplicationType type) {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = SmallApplication.builder("orders", registry.uri())
                        .sources(StalledEvents.class)
                        .web(type)
                        .run()) {
            Registration registration =
                    app.getBean(RollcallRegistration.class).current().orElseThrow();
            registration.awaitUp(AWAIT_TIMEOUT);

            TestPropertyValues.of(STRATEGY_KEY + "=random").applyTo(app);
            app.publishEvent(new EnvironmentChangeEvent(app, Set.of(STRATEGY_KEY)));

            assertThat(app.getBean(Rollcall.class)
                            .service("users")
                            .policy()
                            .strategy()
                            .name())
                    .isEqualTo("random");
        }
    }

    @ImportAutoConfiguration(RollcallRefreshAutoConfiguration.class)
    static class StalledEvents {
        @Bean
        SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(task -> {});
            return multicaster;
        }
    }
}
