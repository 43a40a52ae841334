package io.rollcall.testing.process;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Adapts Awaitility to tests that share a JVM and a busy machine. The JUnit launcher discovers this listener in each
 * module that depends on this jar.
 */
public final class AwaitilityDefaults implements TestExecutionListener {

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        Awaitility.setDefaultTimeout(TestTimeouts.AWAIT_TIMEOUT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        // By default, an exception in any thread fails the most recent wait, which may belong to another test.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}
