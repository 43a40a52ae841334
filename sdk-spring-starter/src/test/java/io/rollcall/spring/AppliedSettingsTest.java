package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.registration.GrpcSpringPortCheck;
import io.rollcall.spring.internal.registration.ListeningPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests settings that could go unnoticed if they had no effect, each with the user who must not be affected. */
class AppliedSettingsTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=orders", "rollcall.registry=" + registry.uri(), "rollcall.drain-delay=0s");

    private static ServiceInstance ownInstance(ApplicationContext context) {
        return context.getBean(RollcallRegistration.class).instance().orElseThrow();
    }

    @Test
    void secondNameInheritsEnvAndHostUnlessItIsAnotherMachine() {
        app.withPropertyValues("rollcall.instance.env=prod", "rollcall.instance.host=orders.example")
                .run(context -> {
                    Rollcall rollcall = context.getBean(Rollcall.class);
                    ServiceInstance.Builder admin =
                            ServiceInstance.named("admin").port(9090);

                    ServiceInstance own = rollcall.register(admin.build()).instance();
                    ServiceInstance other =
                            rollcall.register(admin.host("10.0.0.9").build()).instance();

                    assertThat(own.env()).isEqualTo("prod");
                    assertThat(own.host()).isEqualTo("orders.example");
                    assertThat(other.env()).isNull();
                });
    }

    @Test
    void listenerCanRemoveEnvOfApplication() {
        RegistrationListener listener = new RegistrationListener() {
            @Override
            public ServiceInstance beforeStart(ServiceInstance instance) {
                return instance.toBuilder().removeMetadata("env").build();
            }
        };

        app.withPropertyValues("rollcall.instance.env=prod", "rollcall.instance.port=8080")
                .withBean(RegistrationListener.class, () -> listener)
                .run(context -> assertThat(ownInstance(context).env()).isNull());
    }

    @ParameterizedTest
    @ValueSource(strings = {"USERSERVICE_HASHKEY", "USER_SERVICE_HASH_KEY"})
    void variableAppliesToServiceWithDash(String variable) {
        SystemEnvironmentPropertySource variables = new SystemEnvironmentPropertySource(
                "test-systemEnvironment",
                Map.of("ROLLCALL_SERVICES_" + variable, "x-user", "ROLLCALL_SERVICES_PORT_80_TCP", "tcp://a:80"));

        app.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(variables))
                .run(context -> {
                    Rollcall rollcall = context.getBean(Rollcall.class);
                    assertThat(rollcall.service("user-service").policy().hashKey())
                            .isEqualTo("x-user");
                    assertThat(rollcall.service("user").policy().hashKey()).isNull();
                });
    }

    @Test
    void propertyAppliesOnlyToItsOwnSpelling() {
        app.withPropertyValues("rollcall.services.userservice.hash-key=x-user")
                .run(context -> assertThat(context.getBean(Rollcall.class)
                                .service("user-service")
                                .policy()
                                .hashKey())
                        .isNull());
    }

    @Test
    void twoRollcallBeansStopStartupIfPropertiesAskForRegistration() {
        ApplicationContextRunner twoBeans = app.withBean(
                        "first", Rollcall.class, () -> Rollcall.connect(registry.uri()))
                .withBean("second", Rollcall.class, () -> Rollcall.connect(registry.uri()));

        twoBeans.withPropertyValues("local.server.port=8080")
                .run(context -> assertThat(context).hasNotFailed());
        twoBeans.withPropertyValues("rollcall.instance.env=prod")
                .run(context -> assertThat(context).hasNotFailed());
        twoBeans.withPropertyValues("rollcall.instance.version=1.0.0", "local.server.port=8080")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Rollcall beans"));
        twoBeans.withPropertyValues("rollcall.instance.port=8080", "rollcall.registration.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({
        "a=b, 9090",
        "grpc.server.port=7000, 7000",
        "grpc.server.port=-1,",
        "rollcall.instance.metadata.gRPC_port=19090, 19090",
        "rollcall.instance.port=19090,"
    })
    void registersPortOfGrpcSpringBesideWebServer(String setting, String port) {
        ListeningPorts webServer = new ListeningPorts() {
            @Override
            public int mainPort() {
                return 8080;
            }
        };

        app.withBean("webServer", ListeningPorts.class, () -> webServer, bean -> bean.setPrimary(true))
                .withBean(GrpcSpringPortCheck.class)
                .withPropertyValues(setting)
                .run(context ->
                        assertThat(ownInstance(context).metadata("gRPC_port")).isEqualTo(port));
    }

    @ParameterizedTest
    @CsvSource({"auto, true", "off, false"})
    void watchesOwnServiceIfRuleFileCountsCallers(String locality, boolean watches, @TempDir Path folder)
            throws IOException {
        Path rules = Files.writeString(folder.resolve("rules.yaml"), "services: {users: {locality: " + locality + "}}");

        app.withPropertyValues("rollcall.rules=" + rules, "rollcall.instance.zone=a")
                .run(context -> assertThat(context.getBean(Rollcall.class)
                                .watchedServices()
                                .contains("orders"))
                        .isEqualTo(watches));
    }

    @ParameterizedTest
    @CsvSource({"a=b, 2.0", "rollcall.instance.version=3.0, 3.0"})
    void versionTagPrecedesOnlyVersionOfBuild(String setting, String version) {
        Properties build = new Properties();
        build.setProperty("version", "1.0");

        app.withBean(BuildProperties.class, () -> new BuildProperties(build))
                .withPropertyValues(
                        "rollcall.registry=consul://127.0.0.1:1?tag=version%3D2.0",
                        "rollcall.instance.port=80", setting)
                .run(context -> assertThat(ownInstance(context).version()).isEqualTo(version));
    }
}
