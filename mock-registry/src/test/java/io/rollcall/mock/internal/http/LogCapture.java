package io.rollcall.mock.internal.http;

import io.rollcall.testing.process.StandardError;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Captures this process's warnings, errors and standard error output until closed. */
public final class LogCapture extends Handler implements AutoCloseable {
    private final ConcurrentLinkedQueue<String> messages = new ConcurrentLinkedQueue<>();
    private final Logger root = Logger.getLogger("");
    private final StandardError standardError = StandardError.capture();

    private LogCapture() {
        setLevel(Level.WARNING);
    }

    public static LogCapture start() {
        LogCapture capture = new LogCapture();
        capture.root.addHandler(capture);
        return capture;
    }

    /** Returns all captured output. */
    public List<String> messages() {
        return Stream.concat(messages.stream(), standardError.text().lines()).toList();
    }

    @Override
    public void publish(LogRecord logRecord) {
        if (isLoggable(logRecord)) {
            messages.add(logRecord.getLevel() + " " + logRecord.getLoggerName() + ": " + logRecord.getMessage() + " "
                    + logRecord.getThrown());
        }
    }

    @Override
    public void flush() {
        // This handler has no buffer.
    }

    @Override
    public void close() {
        root.removeHandler(this);
        standardError.close();
    }
}
