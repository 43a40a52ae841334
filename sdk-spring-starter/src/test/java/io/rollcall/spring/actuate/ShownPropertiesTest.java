package io.rollcall.spring.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.ConfigurationPropertiesAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests what {@code /actuator/configprops} and {@code /actuator/env} show with {@code show-values: always}. */
class ShownPropertiesTest {

    @Test
    void secretsAreHidden() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ConfigurationPropertiesAutoConfiguration.class,
                        RollcallAutoConfiguration.class,
                        RollcallEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "rollcall.dev-registry.enabled=true",
                        "rollcall.registry[0]=http://localhost:9",
                        "rollcall.registry[1]=consul://localhost:9?dc=a&token=very-secret",
                        "rollcall.also-discover-from=http://shop:very-secret@localhost:9",
                        "rollcall.username=shop",
                        "rollcall.password=very-secret")
                .run(context -> {
                    Iterable<SanitizingFunction> sanitizers =
                            context.getBeansOfType(SanitizingFunction.class).values();
                    ConfigurationPropertiesReportEndpoint properties =
                            new ConfigurationPropertiesReportEndpoint(sanitizers, Show.ALWAYS);
                    properties.setApplicationContext(context);
                    EnvironmentEndpoint environment =
                            new EnvironmentEndpoint(context.getEnvironment(), sanitizers, Show.ALWAYS);

                    assertThat(properties
                                    .configurationPropertiesWithPrefix("rollcall")
                                    .getContexts()
                                    .values())
                            .flatExtracting(descriptor -> descriptor.getBeans().values())
                            .singleElement()
                            .satisfies(bean -> assertThat(bean.getProperties().toString())
                                    .contains(
                                            "username=shop", "registry=[http://localhost:9, ******]", "password=******")
                                    .doesNotContain("very-secret"));
                    assertThat(environment.environment("rollcall").getPropertySources())
                            .flatExtracting(source -> source.getProperties().entrySet())
                            .extracting(property -> property.getKey() + "="
                                    + property.getValue().getValue())
                            .contains("rollcall.username=shop", "rollcall.password=******")
                            .noneMatch(property -> property.contains("very-secret"));
                });
    }
}
