package io.rollcall.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;

class PodDrainDelayTest {
    @ParameterizedTest
    @CsvSource({
        "true, local.server.port=8080, PT1S",
        "true, local.server.port=8080 rollcall.drain-delay=0s, PT0S",
        "true, local.server.port=8080 rollcall.drain-delay=40s, PT1S",
        "true, local.server.port=8080 spring.main.cloud-platform=none, PT0S",
        "true, spring.main.web-application-type=none, PT0S",
        "false, local.server.port=8080, PT0S"
    })
    void appliesOnlyToReadyWebServerThatKubernetesLists(boolean discoversPods, String properties, Duration expected) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            TestPropertyValues.of("spring.main.cloud-platform=kubernetes")
                    .and(properties.split(" "))
                    .applyTo(context);
            PodDrainDelay delay = new PodDrainDelay(context);
            assertThat(delay.get(discoversPods)).isZero();

            delay.onApplicationEvent(new ApplicationReadyEvent(new SpringApplication(), new String[0], context, null));

            assertThat(delay.get(discoversPods)).isEqualTo(expected);
        }
    }
}
