package io.rollcall.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.Commands;
import io.rollcall.benchmarks.Commands.CommandResult;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class RestartTest {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // seven starts of Spring Boot, on a busy machine
    void gatewayServesEveryGetWhileInstanceRestarts() {
        CommandResult result = Commands.run("measure", "restart");

        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        assertThat(result.out())
                .containsPattern("calls: Rollcall +\\d{2,}\\.")
                .containsPattern("failed GETs: Rollcall +0\\.");
    }
}
