package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the old keys that remain in a profile after an application has set {@code rollcall.registry}. */
class LeftoverKeysTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eureka://HOST               | eureka.client.enabled=false                        | registration.enabled=false
            eureka://HOST               | eureka.client.register-with-eureka=false           | registration.enabled=false
            eureka://HOST               | eureka.instance.virtual-host-name=orders-alice     | service=orders-alice
            eureka://HOST               | eureka.instance.secure-port-enabled=true           | secure=true
            consul://HOST               | spring.cloud.consul.enabled=false                  | registration.enabled=false
            consul://HOST               | spring.cloud.consul.discovery.register=false       | registration.enabled=false
            consul://HOST               | spring.cloud.consul.discovery.service-name=mine    | service=mine
            nacos://HOST                | spring.cloud.nacos.discovery.enabled=false         | registration.enabled=false
            nacos://HOST                | spring.cloud.nacos.discovery.namespace=dev         | namespace=dev
            nacos://HOST?namespace=prod | spring.cloud.nacos.discovery.namespace=dev         | namespace=dev
            nacos://HOST                | spring.cloud.nacos.discovery.group=dev             | group=dev
            """)
    void stopsRegistrationThatContradictsKey(String url, String setting, String advice) {
        String key = setting.substring(0, setting.indexOf('='));

        assertThatThrownBy(() -> start(url, setting))
                .rootCause()
                .isInstanceOfSatisfying(
                        InvalidSettingException.class,
                        e -> assertThat(e.nextStep()).contains(advice, "remove the key"))
                .hasMessageStartingWith(key + ": ");
        assertThat(registry.instances()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eureka://HOST              | eureka.client.enabled=false rollcall.registration.enabled=false            | 0
            eureka://HOST              | eureka.client.enabled=false spring.cloud.discovery.enabled=false           | 0
            eureka://HOST              | eureka.client.enabled=false rollcall.instance.port=                        | 0
            static:users=127.0.0.1:1   | eureka.client.enabled=false                                                | 0
            eureka://HOST              | eureka.client.enabled=false rollcall.registration.enabled=true             | 1
            eureka://HOST              | eureka.client.enabled=false rollcall.migration.ignore=eureka.client        | 1
            eureka://HOST              | eureka.instance.virtual-host-name=ORDERS eureka.instance.non-secure-port=${gone} | 1
            nacos://HOST               | eureka.client.enabled=false spring.cloud.nacos.discovery.namespace=public  | 1
            nacos://HOST?namespace=dev | spring.cloud.nacos.discovery.namespace=dev                                 | 1
            nacos://HOST?namespace=dev | spring.cloud.nacos.discovery.namespace=${gone}                             | 1
            """)
    void startsIfKeyChangesNoRegistration(String url, String settings, int registrations) {
        try (ConfigurableApplicationContext app = start(url, settings)) {
            assertThat(app.getBean(Rollcall.class).registrations()).hasSize(registrations);
        }
    }

    @ImportAutoConfiguration({RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class})
    static class OnlyRollcall {}

    private ConfigurableApplicationContext start(String url, String settings) {
        return new SpringApplicationBuilder(OnlyRollcall.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=orders", "rollcall.drain-delay=0s")
                .properties("rollcall.instance.host=127.0.0.1", "rollcall.instance.port=8080")
                .properties("rollcall.registry=" + url.replace("HOST", "127.0.0.1:" + registry.port()))
                .properties(settings.split(" "))
                .run();
    }
}
