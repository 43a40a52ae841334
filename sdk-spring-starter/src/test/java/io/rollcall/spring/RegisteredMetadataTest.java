package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.info.ProjectInfoAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the instance metadata that comes from properties and from the build information. */
class RegisteredMetadataTest {
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    ProjectInfoAutoConfiguration.class,
                    RollcallAutoConfiguration.class,
                    RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=order-service",
                    "rollcall.registry=http://localhost:9",
                    "rollcall.drain-delay=0s",
                    "rollcall.instance.host=127.0.0.1",
                    "rollcall.instance.port=7000");
    private final ApplicationContextRunner appWithBuildInfo = app.withPropertyValues(
            "spring.info.build.location=classpath:build/build-info.properties",
            "spring.info.git.location=classpath:build/git.properties");

    @Test
    void readsVersionAndCommitFromBuildInfo() {
        appWithBuildInfo.run(context -> assertThat(registeredMetadata(context.getBean(RollcallRegistration.class)))
                .containsEntry("version", "3.1.4")
                .containsEntry("git.commit", "0123456"));
    }

    @Test
    void propertiesTakePrecedenceOverTheBuild() {
        appWithBuildInfo
                .withPropertyValues("rollcall.instance.version=4.0.0", "rollcall.instance.metadata[git.commit]=none")
                .run(context -> assertThat(registeredMetadata(context.getBean(RollcallRegistration.class)))
                        .containsEntry("version", "4.0.0")
                        .containsEntry("git.commit", "none"));
    }

    @Test
    void omitsBuildMetadataWithoutBuildInfo() {
        app.run(context -> assertThat(registeredMetadata(context.getBean(RollcallRegistration.class)))
                .isEmpty());
    }

    @Test
    void omitsEmptyLane() {
        app.withPropertyValues("rollcall.instance.metadata.lane=${NO_SUCH_VARIABLE:}")
                .run(context -> assertThat(registeredMetadata(context.getBean(RollcallRegistration.class)))
                        .isEmpty());
    }

    @Test
    void listenersMayChangeTheInstanceBeforeItIsRegistered() {
        app.withBean(RegistrationListener.class, AddRack::new)
                .run(context -> assertThat(registeredMetadata(context.getBean(RollcallRegistration.class)))
                        .containsEntry("rack", "r7"));
    }

    @Test
    void reportsUnknownHealthIndicatorsAndListsAvailableOnes() {
        app.withConfiguration(AutoConfigurations.of(
                        io.rollcall.spring.health.RollcallHealthChecksAutoConfiguration.class,
                        org.springframework.boot.health.autoconfigure.registry
                                .HealthContributorRegistryAutoConfiguration.class,
                        org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration
                                .class))
                .withPropertyValues("rollcall.registration.health-indicators=db")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(
                                "InvalidSettingException: rollcall.registration.health-indicators: \"db\""
                                        + " (expected: names of [ping])"));
    }

    @Test
    void healthIndicatorsWithoutActuatorAreReported() {
        app.withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
                .withPropertyValues("rollcall.registration.health-indicators=db")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("expected: none without org.springframework.boot:spring-boot-health"));
    }

    @Test
    void callsStayInTheEnvOfTheOwnRegistration() {
        RegistrationListener promotion = new RegistrationListener() {
            @Override
            public ServiceInstance beforeStart(ServiceInstance instance) {
                return instance.toBuilder().env("staging").build();
            }
        };
        app.withPropertyValues(
                        "rollcall.instance.env=dev",
                        "rollcall.also-discover-from[0]=static:users=127.0.0.1:1?env=staging,127.0.0.1:2?env=prod")
                .withBean(RegistrationListener.class, () -> promotion)
                .run(context -> {
                    Rollcall rollcall = context.getBean(Rollcall.class);
                    DiscoveredService users = rollcall.service("users");
                    users.awaitInstances(2, AWAIT_TIMEOUT);
                    assertThat(users.choose().env()).isEqualTo("staging");

                    rollcall.registrations().get(0).update(instance -> instance.env("prod"));
                    assertThat(users.choose().env()).isEqualTo("prod");
                });
    }

    private static java.util.Map<String, String> registeredMetadata(RollcallRegistration registration) {
        return registration.current().orElseThrow().instance().metadata();
    }

    private static final class AddRack implements RegistrationListener {
        @Override
        public io.rollcall.model.ServiceInstance beforeStart(io.rollcall.model.ServiceInstance instance) {
            return instance.toBuilder().metadata("rack", "r7").build();
        }
    }
}
