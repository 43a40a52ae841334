package io.rollcall.testing.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Isolated
class FailureLogsTest {

    @Test
    void printsOnlyLogOfFailedTest() {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        LauncherConfig config = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .addTestExecutionListeners(new FailureLogs(new PrintStream(console)))
                .build();

        LauncherFactory.create(config)
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(Sample.class))
                        .build());

        assertThat(console.toString())
                .contains("Sample.secondFails", "on standard output", "on standard error", "AssertionFailedError")
                .doesNotContain("all is well");
    }

    @TestMethodOrder(MethodOrderer.MethodName.class)
    static class Sample {
        @Test
        void firstPasses() {
            System.out.println("all is well");
        }

        @Test
        void secondFails() {
            System.out.println("on standard output");
            System.err.println("on standard error");
            fail();
        }
    }
}
