package io.rollcall.internal;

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
        assertThat(NextStep.forFailure(new IllegalStateException())).isEqualTo("report this");
    }
}
