package io.rollcall.testing.process;

import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Raises Awaitility's default timeout to one minute, because other programs may keep all CPUs busy. The JUnit launcher
 * discovers this listener in each module that depends on this jar.
 */
public final class DefaultAwaitTimeout implements TestExecutionListener {

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        Awaitility.setDefaultTimeout(TestTimeouts.AWAIT_TIMEOUT);
    }
}
