package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.testing.LongTimeouts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class RollcallLoadBalancerMissingTest {
    private static final String LOAD_BALANCER = "org.springframework.cloud.loadbalancer";

    private final MockRegistry registry = MockRegistry.start();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader(LOAD_BALANCER))
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class, RollcallLoadBalancerMissingAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @AfterEach
    void stop() {
        registry.close();
    }

    @Test
    void warnsIfSpringCloudLoadBalancerIsMissing(CapturedOutput output) {
        app.run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(output)
                    .contains("WARN")
                    .contains("spring-cloud-starter-loadbalancer: not on the class path")
                    .contains("<artifactId>spring-cloud-starter-loadbalancer</artifactId>");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.loadbalancer.enabled", "spring.cloud.discovery.enabled", "rollcall.enabled"})
    void doesNotWarnIfLoadBalancerIsDisabled(String property, CapturedOutput output) {
        app.withPropertyValues(property + "=false").run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(output).doesNotContain("spring-cloud-starter-loadbalancer");
        });
    }

    @Test
    void doesNotWarnIfLoadBalancerIsPresent(CapturedOutput output) {
        app.withClassLoader(getClass().getClassLoader())
                .run(context -> assertThat(output).doesNotContain("spring-cloud-starter-loadbalancer"));
    }

    @Test
    void doesNotWarnWithoutSpringCloud(CapturedOutput output) {
        app.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(output).doesNotContain("spring-cloud-starter-loadbalancer");
                });
    }
}
