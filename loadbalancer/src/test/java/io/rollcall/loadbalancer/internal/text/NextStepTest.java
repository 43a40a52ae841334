package io.rollcall.loadbalancer.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NextStepTest {

    @Test
    void pointsToClasspathForMissingMember() {
        assertThat(NextStep.forFailure(new IllegalStateException(new NoSuchMethodError("okio.Buffer.gone()"))))
                .contains("mvn dependency:tree")
                .doesNotContain("report");
    }

    @Test
    void asksForBugReportForOtherErrors() {
        assertThat(NextStep.forFailure(new IllegalStateException())).isEqualTo("report this as a bug");
    }

    @Test
    void doesNotCallExhaustedMemoryABug() {
        assertThat(NextStep.forFailure(new IllegalStateException(new OutOfMemoryError())))
                .isEqualTo("check the process's limits for memory and threads");
    }
}
