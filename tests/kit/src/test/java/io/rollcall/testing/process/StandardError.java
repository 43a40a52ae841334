package io.rollcall.testing.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/**
 * Captures the standard error of the whole JVM until closed, so the test class must be {@code @Isolated}. Thread-safe.
 */
public final class StandardError implements AutoCloseable {
    private final PrintStream originalStream = System.err;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private StandardError() {
        System.setErr(new PrintStream(output, true, UTF_8));
    }

    /** Starts capturing. */
    public static StandardError capture() {
        return new StandardError();
    }

    /** Returns the output so far. */
    public String text() {
        return output.toString(UTF_8);
    }

    /** Restores the original stream, and copies the output to it for the log of a failed test. */
    @Override
    public void close() {
        System.setErr(originalStream);
        originalStream.print(text());
    }
}
