package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Reports test classes that were skipped because a {@link Prerequisite} is missing, since Surefire counts them as
 * passed. Each class is printed immediately and recorded in the repository's {@code target/skipped-tests} folder, which
 * the build prints at the end. The JUnit launcher discovers this listener in each module that depends on this jar.
 * Thread-safe.
 */
public final class SkippedTests implements TestExecutionListener {
    private final Map<String, String> reasons = new ConcurrentHashMap<>();

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            recordSkipReason(method.getClassName(), result);
        } else if (source instanceof ClassSource type) {
            recordSkipReason(type.getClassName(), result);
            report(type.getClassName());
        }
    }

    private void recordSkipReason(String type, TestExecutionResult result) {
        result.getThrowable()
                .filter(Prerequisite.Missing.class::isInstance)
                .ifPresent(missing -> reasons.put(type, String.valueOf(missing.getMessage())));
    }

    /** Records that the class was skipped, or deletes the record that an earlier build left. */
    private void report(String type) {
        Path note = Prerequisite.fromRoot("target/skipped-tests").resolve(type);
        String reason = reasons.remove(type);
        try {
            if (reason == null) {
                Files.deleteIfExists(note);
            } else {
                String line = "Skipped " + type + ": " + reason + System.lineSeparator();
                System.out.print(line);
                Files.createDirectories(Prerequisite.fromRoot("target/skipped-tests"));
                Files.writeString(note, line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
