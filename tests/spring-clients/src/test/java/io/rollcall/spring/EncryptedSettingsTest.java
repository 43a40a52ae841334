package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.rollcall.spring.internal.registration.ApplicationInstance;
import java.util.Map;
import java.util.Set;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.jasypt.iv.RandomIvGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Tests old settings with Jasypt, which wraps every property source. Also runs on Spring Boot 3.5. */
class EncryptedSettingsTest {
    private static final String KEY = "example-key";

    @ParameterizedTest
    @CsvSource({
        "eureka.client.service-url.defaultZone, http://shop:secret@127.0.0.1:1/eureka, shop:secret@127.0.0.1:1",
        "spring.cloud.consul.port, 1, localhost:1",
        "spring.cloud.nacos.server-addr, 127.0.0.1:1, 127.0.0.1:1"
    })
    void decryptsAddressOfRegistry(String property, String value, String authority) {
        try (var app = startApplication(property + "=" + encryptValue(value))) {
            assertThat(app.getBean(RollcallProperties.class).registry())
                    .singleElement()
                    .asString()
                    .contains(authority);
        }
    }

    @Test
    void decryptsNumbersAndBooleans() {
        try (var app = startApplication(
                "spring.cloud.consul.port=1",
                "spring.cloud.consul.discovery.register=false",
                "spring.cloud.consul.discovery.port=" + encryptValue("8443"),
                "spring.cloud.consul.discovery.prefer-ip-address=" + encryptValue("true"))) {
            assertThat(app.getBean(RollcallProperties.class).instance().port()).isEqualTo(8443);
            assertThat(app.getBean(RollcallProperties.class).registration().enabled())
                    .isFalse();
        }
    }

    /** Spring evaluates conditions before Jasypt decrypts anything, so the application would silently not register. */
    @ParameterizedTest
    @CsvSource({"spring.cloud.service-registry.auto-registration.enabled, true", "eureka.client.enabled, false"})
    void rejectsEncryptedValueOfCondition(String property, String value) {
        assertThatThrownBy(() -> startApplication(
                                "spring.cloud.consul.port=1",
                                "eureka.client.register-with-eureka=" + value,
                                property + "=" + encryptValue(value))
                        .close())
                .hasStackTraceContaining("'" + property + "'");
    }

    @Test
    void rejectsInvalidNumberAfterDecryption() {
        assertThatThrownBy(() -> startApplication("spring.cloud.consul.discovery.port=" + encryptValue("https")))
                .hasStackTraceContaining("'spring.cloud.consul.discovery.port'");
    }

    @Test
    void rejectsUnsupportedKeyInWrappedSource() {
        assertThatThrownBy(() -> startApplication("eureka.instance.initial-status=OUT_OF_SERVICE"))
                .rootCause()
                .hasMessageStartingWith("eureka.instance.initial-status: not supported");
    }

    @Test
    void decryptsOldKeysAfterRefresh() {
        String zone = "spring.cloud.consul.discovery.instance-zone";
        try (var app =
                startApplication("spring.cloud.consul.port=1", "spring.cloud.consul.token=" + encryptValue("secret"))) {
            app.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("refreshed", Map.of(zone, encryptValue("eu-1b"))));

            app.publishEvent(new EnvironmentChangeEvent(Set.of(zone)));

            assertThat(app.getBean(ApplicationInstance.class).metadata()).containsEntry("zone", "eu-1b");
            assertThat(app.getEnvironment().getProperty("rollcall.token")).isEqualTo("secret");
        }
    }

    private static ConfigurableApplicationContext startApplication(String... settings) {
        return new SpringApplicationBuilder(OldSettingsTest.OnlyRollcall.class, Jasypt.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=orders", "jasypt.encryptor.password=" + KEY)
                .properties(settings)
                .run();
    }

    private static String encryptValue(String value) {
        StandardPBEStringEncryptor encryptor = new StandardPBEStringEncryptor();
        encryptor.setAlgorithm("PBEWITHHMACSHA512ANDAES_256");
        encryptor.setIvGenerator(new RandomIvGenerator());
        encryptor.setPassword(KEY);
        return "ENC(" + encryptor.encrypt(value) + ")";
    }

    @EnableEncryptableProperties
    static class Jasypt {}
}
