package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Checks that a Spring Boot 3 application reports why it cannot start. */
@ExtendWith(OutputCaptureExtension.class)
class MisspeltKeyTest {
    @Test
    void reportsMisspelledKeyIfStartupFails(CapturedOutput output) {
        SpringApplicationBuilder app = new SpringApplicationBuilder(OrderApplication.class);

        assertThatThrownBy(() -> app.run(
                        "--rollcall.registery=http://127.0.0.1:9",
                        "--rollcall.dev-registry.enabled=false",
                        "--server.port=0"))
                .hasStackTraceContaining("rollcall.registry");

        assertThat(output).contains("APPLICATION FAILED TO START", "did you mean rollcall.registry?");
    }
}
