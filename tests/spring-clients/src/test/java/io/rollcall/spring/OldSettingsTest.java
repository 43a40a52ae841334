package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.model.InstanceStatus;
import io.rollcall.registration.Registration;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRefreshAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.registration.ApplicationInstance;
import io.rollcall.testing.process.TestTimeouts;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Tests applications that have switched to Rollcall but still have the settings of another registry's client. */
class OldSettingsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eureka.client.serviceUrl.defaultZone=http://shop:secret@127.0.0.1:PORT/eureka/"
                        + " eureka.instance.metadataMap.costCentre=7 eureka.instance.instance-id=orders:${random.uuid}",
                "spring.cloud.consul.port=PORT spring.cloud.consul.discovery.metadata.costCentre=7"
                        + " spring.cloud.consul.discovery.instance-id=orders:${random.uuid}",
                "spring.cloud.nacos.server-addr=127.0.0.1:PORT spring.cloud.nacos.discovery.metadata.costCentre=7"
                        + " spring.cloud.nacos.discovery.instance-id=orders:${random.uuid}"
            })
    void registersInRegistryFromOldSettings(String settings) {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app =
                        start(settings.replace("PORT", "" + registry.port()).split(" "))) {
            assertThat(app.getBean(Rollcall.class).registrations()).hasSize(1);
            await().until(() -> registry.instances("orders").size() == 1);

            RegisteredInstance instance = registry.instances("orders").get(0);
            assertThat(instance.metadata()).containsEntry("costCentre", "7");
            assertThat(instance.port()).isEqualTo(TestApplication.port(app));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eureka.client.enabled",
                "spring.cloud.consul.enabled",
                "spring.cloud.consul.discovery.enabled",
                "spring.cloud.nacos.discovery.enabled"
            })
    void disablesRollcallIfOldClientIsDisabled(String property) {
        try (ConfigurableApplicationContext app = start(property + "=false")) {
            assertThat(app.getBeanProvider(Rollcall.class).getIfAvailable()).isNull();
        }
    }

    @Test
    void offlineEurekaClientNeedsNoValidUrl() {
        try (ConfigurableApplicationContext app = minimalApp()
                .properties(
                        "eureka.client.service-url.defaultZone=${missing}",
                        "eureka.client.register-with-eureka=false",
                        "eureka.client.fetch-registry=false",
                        "rollcall.username=shop",
                        "rollcall.password=secret")
                .run()) {
            assertThat(app.getBean(Rollcall.class).service("payments").instances())
                    .isEmpty();
        }
    }

    @Test
    void failsWithAnUnsupportedKeyUnlessItIsIgnored() {
        String unsupportedKey = "spring.cloud.consul.discovery.prefer-agent-address";
        assertThatThrownBy(
                        () -> minimalApp().properties(unsupportedKey + "=true").run())
                .rootCause()
                .hasMessageStartingWith(unsupportedKey + ": not supported")
                .hasMessageContaining("rollcall.instance.host");

        minimalApp()
                .properties(
                        unsupportedKey + "=true",
                        "spring.cloud.consul.port=1",
                        "rollcall.migration.ignore=" + unsupportedKey)
                .run()
                .close();
    }

    /** Spring Cloud's bootstrap adds the properties of a config server in an initializer. */
    @Test
    void readsSettingsThatAnInitializerAdds() {
        try (ConfigurableApplicationContext app = minimalApp()
                .initializers(context -> addProperty(context, "eureka.client.enabled", "false"))
                .run()) {
            assertThat(app.getBeanProvider(Rollcall.class).getIfAvailable()).isNull();
        }
    }

    /** Apollo's client adds its properties in a post-processor. */
    @Test
    void readsSettingsThatAreAddedAfterTheConditions() {
        try (ConfigurableApplicationContext app = appWithLateProperty(
                        "eureka.client.service-url.defaultZone", "http://127.0.0.1:1/eureka")
                .run()) {
            assertThat(app.getBean(RollcallProperties.class).registry()).containsExactly("eureka://127.0.0.1:1/eureka");
        }
        assertThatThrownBy(() -> appWithLateProperty("eureka.client.register-with-eureka", "false")
                        .run())
                .hasMessageStartingWith("rollcall.registration.enabled: false, because of old settings");
    }

    @Test
    void readsTheTokenWhenItIsUsed() {
        try (ConfigurableApplicationContext app = minimalApp()
                .properties("spring.cloud.consul.port=1", "spring.cloud.consul.discovery.aclToken=first")
                .run()) {
            addProperty(app, "spring.cloud.consul.discovery.aclToken", "renewed");

            assertThat(app.getEnvironment().getProperty("rollcall.token")).isEqualTo("renewed");
        }
    }

    @Test
    void appliesARefreshButKeepsTheIdAndAcceptsUnsupportedKeys() {
        try (ConfigurableApplicationContext app = minimalApp()
                .properties(
                        "eureka.client.service-url.defaultZone=http://127.0.0.1:1/eureka",
                        "eureka.instance.instance-id=orders:${random.value}")
                .run()) {
            addProperty(app, "eureka.instance.metadata-map.zone", "eu-1b");
            addProperty(app, "eureka.client.tls.enabled", "true");

            app.publishEvent(new EnvironmentChangeEvent(Set.of("eureka.instance.metadata-map.zone")));

            assertThat(app.getBean(ApplicationInstance.class).metadata()).containsEntry("zone", "eu-1b");
            assertThat(app.getEnvironment().getProperty("rollcall.instance.id"))
                    .startsWith("orders-")
                    .isEqualTo(app.getBean(RollcallProperties.class).instance().id());
        }
    }

    @ParameterizedTest
    @CsvSource({"eureka.instance.instance-id, REGISTERED", "rollcall.instance.id, SUPERSEDED"})
    void sharesOnlyIdFromOldKey(String key, Registration.State expectedState) {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext olderApp = startPod(registry, key, 8081)) {
            Registration registration =
                    olderApp.getBean(RollcallRegistration.class).current().orElseThrow();
            await().until(registration::isUp);
            try (ConfigurableApplicationContext newerApp = startPod(registry, key, 8082)) {
                await().until(newerApp.getBean(RollcallRegistration.class)
                        .current()
                        .orElseThrow()::isUp);

                registration.setStatus(InstanceStatus.STARTING); // Makes the end of the next request visible.
                await().until(() -> !registration.isUp());

                assertThat(registration.state()).isEqualTo(expectedState);
                assertThat(registry.instances())
                        .extracting(RegisteredInstance::port)
                        .containsExactly(8082);
            }
        }
    }

    private static ConfigurableApplicationContext startPod(MockRegistry registry, String idKey, int port) {
        return minimalApp()
                .properties(
                        "eureka.client.service-url.defaultZone=" + registry.uri() + "/eureka",
                        "eureka.instance.lease-renewal-interval-in-seconds=300",
                        idKey + "=orders-1",
                        "rollcall.instance.port=" + port,
                        "rollcall.drain-delay=0s")
                .run();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''      | server.servlet.context-path=/ops                              |
            config  | server.servlet.context-path=/ops spring.mvc.servlet.path=/api | /ops/api/config
            /config | spring.cloud.consul.discovery.metadata.configPath=/proxy      | /proxy
            /config | spring.cloud.consul.discovery.tags=a,configPath=/proxy,b      | /proxy
            """)
    void publishesPathOfConfigServer(String prefix, String settings, @Nullable String expectedPath) {
        String format = "spring.cloud.consul.port=%s spring.cloud.config.server.prefix=%s %s";
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = start(
                        format.formatted(registry.port(), prefix, settings).split(" "))) {
            DiscoveredService service = app.getBean(Rollcall.class).service("orders");
            service.awaitInstances(1, TestTimeouts.AWAIT_TIMEOUT);

            assertThat(service.choose().metadata("configPath")).isEqualTo(expectedPath);
        }
    }

    @Test
    void keepsConsulTagsOfUrlThatIsSetInCode() {
        try (MockRegistry registry = MockRegistry.start()) {
            RollcallBuilderCustomizer customizer =
                    builder -> builder.registry("consul://127.0.0.1:" + registry.port() + "?tag=configPath=/proxy");
            try (ConfigurableApplicationContext app = webApp().initializers(
                            context -> context.getBeanFactory().registerSingleton("registryUrl", customizer))
                    .run("--spring.cloud.config.server.prefix=/config")) {
                DiscoveredService service = app.getBean(Rollcall.class).service("orders");
                service.awaitInstances(1, TestTimeouts.AWAIT_TIMEOUT);

                assertThat(service.choose().metadata("configPath")).isEqualTo("/proxy");
            }
        }
    }

    /** Settings translated in the bootstrap context would also apply to the application context. */
    @Test
    void ignoresTheBootstrapContext() {
        try (ConfigurableApplicationContext app = minimalApp()
                .properties("eureka.instance.prefer-ip-address=true")
                .initializers(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("bootstrap", Map.of())))
                .run()) {
            assertThat(app.getEnvironment().getProperty("rollcall.registry")).isNull();
        }
    }

    @ImportAutoConfiguration({
        RollcallAutoConfiguration.class,
        RollcallRegistrationAutoConfiguration.class,
        RollcallRefreshAutoConfiguration.class
    })
    static class OnlyRollcall {}

    private static SpringApplicationBuilder minimalApp() {
        return new SpringApplicationBuilder(OnlyRollcall.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=orders");
    }

    private static SpringApplicationBuilder appWithLateProperty(String key, String value) {
        return minimalApp()
                .initializers(
                        context -> context.addBeanFactoryPostProcessor(beans -> addProperty(context, key, value)));
    }

    private static void addProperty(ConfigurableApplicationContext context, String key, String value) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(key, Map.of(key, value)));
    }

    private static SpringApplicationBuilder webApp() {
        return new SpringApplicationBuilder(TestApplication.class)
                .properties("spring.application.name=orders", "server.port=0", "server.address=127.0.0.1")
                .properties("rollcall.drain-delay=0s");
    }

    private static ConfigurableApplicationContext start(String... settings) {
        return webApp().run(
                        Arrays.stream(settings).map(setting -> "--" + setting).toArray(String[]::new));
    }
}
