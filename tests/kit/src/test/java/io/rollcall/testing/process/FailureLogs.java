package io.rollcall.testing.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints the log and the stack trace of a failed test on the console. The log is everything that the JVM wrote to
 * standard output and standard error during the test and its setup, so it can include lines of concurrent tests.
 * Surefire's own log files are not sufficient, because Surefire assigns each line to the class that started last. The
 * JUnit launcher discovers this listener in each module that depends on this jar. Thread-safe.
 */
public final class FailureLogs implements TestExecutionListener {
    private static final int MAX_CHARACTERS = 10_000;

    /** Maps each running test class to the output since its previous test ended. */
    private final Map<String, StringBuilder> logs = new HashMap<>();

    private final PrintStream console;
    private boolean capturing;

    public FailureLogs() {
        this(new PrintStream(new FileOutputStream(FileDescriptor.err), true)); // Surefire redirects only System.err.
    }

    FailureLogs(PrintStream console) {
        this.console = console;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (!capturing) {
            capturing = true;
            System.setOut(capture(System.out));
            System.setErr(capture(System.err));
        }
    }

    /** Returns a stream that writes to {@code original} and to the log of each running class. */
    private PrintStream capture(PrintStream original) {
        return new PrintStream(new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                original.write(bytes, offset, length);
                append(new String(bytes, offset, length, Charset.defaultCharset()));
            }
        });
    }

    private synchronized void append(String text) {
        for (StringBuilder log : logs.values()) {
            log.append(text).delete(0, Math.max(0, log.length() - MAX_CHARACTERS));
        }
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource type) {
            logs.put(type.getClassName(), new StringBuilder());
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            report(method.getClassName() + "." + method.getMethodName(), logs.get(method.getClassName()), result);
        } else if (source instanceof ClassSource type) {
            report(type.getClassName(), logs.remove(type.getClassName()), result);
        }
    }

    private void report(String name, @Nullable StringBuilder log, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            StringWriter trace = new StringWriter();
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(new PrintWriter(trace)));
            console.print("--- Log of the failed test %s%n%s%n--- Failure of %1$s%n%s"
                    .formatted(name, log == null ? "" : log.toString().strip(), trace));
        }
        if (log != null) {
            log.setLength(0);
        }
    }
}
