package io.rollcall.spring.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

class MinBootVersionCheckTest {

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.2.12", "3.4.5"})
    void rejectsOlderSpringBoot(String version) {
        assertThatThrownBy(() -> MinBootVersionCheck.check(version))
                .hasMessageContaining(version + " (expected: Spring Boot 3.5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.0", "4.0.0", "4.2.0-M1"})
    void acceptsSupportedSpringBoot(String version) {
        assertThatNoException().isThrownBy(() -> MinBootVersionCheck.check(version));
    }

    @Test
    void runsBeforeAutoConfiguration() {
        assertThat(new SpringApplication().getInitializers()).hasAtLeastOneElementOfType(MinBootVersionCheck.class);
    }
}
