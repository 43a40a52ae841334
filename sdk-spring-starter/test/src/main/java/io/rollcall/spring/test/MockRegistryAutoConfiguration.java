package io.rollcall.spring.test;

import io.rollcall.InternalRollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.RollcallConnectionDetails;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.internal.migration.OldSettings;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Auto-configuration for the beans that {@link AutoConfigureMockRegistry} adds to a test context.
 *
 * @since 0.1
 */
@AutoConfiguration(before = RollcallAutoConfiguration.class)
public final class MockRegistryAutoConfiguration {

    MockRegistryAutoConfiguration() {}

    /**
     * Starts the registry. Spring closes the registry after the {@link io.rollcall.Rollcall} bean, so the application
     * can still deregister.
     */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    MockRegistry mockRegistry() {
        return MockRegistry.start();
    }

    @Bean
    RollcallConnectionDetails mockRegistryConnectionDetails(MockRegistry registry) {
        return () -> List.of(registry.uri().toString());
    }

    /** Keeps the test out of the second registries and the fallback that the application's customizers add. */
    @Bean
    RollcallBuilderCustomizer mockRegistryIsolation() {
        return InternalRollcall::ignoreOtherServers;
    }

    /**
     * Sets the drain delay to zero, because the application receives no calls after its tests. An explicit
     * {@code rollcall.drain-delay} takes precedence, but the old Nacos starter's wait does not.
     */
    @Bean
    RollcallBuilderCustomizer mockRegistryDrainDelay(ConfigurableEnvironment environment) {
        return builder -> {
            if (!OldSettings.of(environment).isSet("rollcall.drain-delay")) {
                builder.drainDelay(Duration.ZERO);
            }
        };
    }
}
