package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests which address an application registers if its registry is on localhost. The registry need not be running. */
class MigratedAddressTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String NACOS = "spring.cloud.nacos.discovery.server-addr=127.0.0.1:1";

    private static String networkAddress;

    @BeforeAll
    static void detectNetworkAddress() {
        try (Rollcall consul = Rollcall.builder()
                .registry("consul://127.0.0.1:1")
                .drainDelay(Duration.ZERO)
                .build()) {
            networkAddress = detectHost(consul);
        }
        assumeThat(networkAddress).as("the address of this host").isNotEqualTo(LOOPBACK);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                NACOS,
                NACOS + " server.address=0.0.0.0",
                NACOS + " server.address=[no-address]",
                "eureka.client.service-url.defaultZone=http://127.0.0.1:1/eureka"
            })
    void registersNetworkAddressWithOldKeys(String settings) {
        assertThat(detectHost(settings.split(" "))).isEqualTo(networkAddress);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.address=127.0.0.1",
                "server.address=localhost",
                "rollcall.registry=nacos://127.0.0.1:1",
                "rollcall.dev-registry.enabled=true"
            })
    void localSetupKeepsLoopbackDespiteOldKeys(String setting) {
        assertThat(detectHost(NACOS, setting)).isEqualTo(LOOPBACK);
    }

    @Test
    void registersNetworkAddressWithOldDefaultButNotWithDevelopmentRegistry() {
        ApplicationContextRunner app = new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("io.rollcall.consul", "io.rollcall.nacos"))
                .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
                .withPropertyValues("rollcall.drain-delay=0s", "rollcall.dev-registry.port=0");

        app.run(context ->
                assertThat(detectHost(context.getBean(Rollcall.class))).isEqualTo(LOOPBACK));
        app.withPropertyValues("rollcall.dev-registry.enabled=false")
                .run(context ->
                        assertThat(detectHost(context.getBean(Rollcall.class))).isEqualTo(networkAddress));
    }

    @ImportAutoConfiguration(RollcallAutoConfiguration.class)
    static class Application {}

    private static String detectHost(String... settings) {
        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("rollcall.drain-delay=0s", "rollcall.dev-registry.port=0")
                .properties(settings)
                .run()) {
            return detectHost(app.getBean(Rollcall.class));
        }
    }

    private static String detectHost(Rollcall rollcall) {
        return rollcall.register(ServiceInstance.named("migrated-address-test")
                        .port(8080)
                        .build())
                .instance()
                .host();
    }
}
