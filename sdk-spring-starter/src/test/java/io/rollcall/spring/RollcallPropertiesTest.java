package io.rollcall.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.spring.autoconfigure.RollcallPropertiesConfiguration;
import io.rollcall.spring.internal.config.ConfiguredPolicies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class RollcallPropertiesTest {
    private final ApplicationContextRunner app =
            new ApplicationContextRunner().withUserConfiguration(RollcallPropertiesConfiguration.class);

    @Test
    void bindsABeanThatPrintsNoSecrets() {
        app.withPropertyValues(
                        "rollcall.drain-delay=3s", "rollcall.token=secret", "rollcall.registry=http://a:secret@b")
                .run(context -> {
                    RollcallProperties properties = context.getBean(RollcallProperties.class);

                    assertThat(properties.drainDelay()).isEqualTo(Duration.ofSeconds(3));
                    assertThat(properties.discovery().catalogInterval()).isEqualTo(Duration.ofSeconds(10));
                    assertThat(properties.toString()).doesNotContain("secret");
                });
    }

    @Test
    void addsAVariableToAServiceInBrackets() {
        appWithSource(new SystemEnvironmentPropertySource(
                        "test-systemEnvironment", Map.of("ROLLCALL_SERVICES_USER_SERVICE_HASHKEY", "x-user")))
                .withPropertyValues("rollcall.services[User_Service].strategy=round-robin")
                .run(context -> assertThat(
                                policies(context).forService("User_Service").hashKey())
                        .isEqualTo("x-user"));
    }

    /** Configuration templates generate empty maps if they have no entries. */
    @Test
    void ignoresEmptyMapsInYaml() throws IOException {
        appWithSource(yaml("""
                        rollcall:
                          instance: {zone: a, metadata: {}}
                          tls: {}
                          defaults: {require: {}, retry: {}, hash-key: x-user}
                          services: {users: {}}
                        """)).run(context -> {
            RollcallProperties.Instance instance =
                    context.getBean(RollcallProperties.class).instance();

            assertThat(instance.zone()).isEqualTo("a");
            assertThat(instance.metadata()).isEmpty();
            assertThat(policies(context).forService("users").hashKey()).isEqualTo("x-user");
        });
    }

    @Test
    void prefersAShortFormToNestedProperties() {
        app.withPropertyValues("rollcall.defaults.retry=off", "rollcall.defaults.retry.attempts=5")
                .run(context ->
                        assertThat(policies(context).defaultPolicy().retry()).isSameAs(RetryPolicy.disabled()));
    }

    @Test
    void readsShortFormsIfTheApplicationHasAConversionService() {
        app.withBean("conversionService", ConversionService.class, DefaultConversionService::new)
                .withPropertyValues("rollcall.defaults.strategy=${chosen}", "chosen=random")
                .run(context -> assertThat(
                                policies(context).defaultPolicy().strategy().name())
                        .isEqualTo("random"));
    }

    @Test
    void rejectsAnUnknownShortForm() {
        app.withPropertyValues("rollcall.services.users.retry=never")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage(
                                "rollcall.services.users.retry: \"never\" (expected: off or nested properties)"));
    }

    private ApplicationContextRunner appWithSource(PropertySource<?> source) {
        return app.withInitializer(
                context -> context.getEnvironment().getPropertySources().addFirst(source));
    }

    private static PropertySource<?> yaml(String text) throws IOException {
        List<PropertySource<?>> documents =
                new YamlPropertySourceLoader().load("application.yaml", new ByteArrayResource(text.getBytes(UTF_8)));
        return documents.get(0);
    }

    private static ServicePolicies policies(ApplicationContext context) {
        return ConfiguredPolicies.of(context.getBean(RollcallProperties.class), Map.of(), Map.of())
                .policies();
    }
}
