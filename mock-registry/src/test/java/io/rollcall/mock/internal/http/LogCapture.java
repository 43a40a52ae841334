package io.rollcall.mock.internal.http;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Captures this process's warnings, errors and standard error output until closed. */
public final class LogCapture extends Handler implements AutoCloseable {
    private final ConcurrentLinkedQueue<String> messages = new ConcurrentLinkedQueue<>();
    private final Logger root = Logger.getLogger("");
    private final PrintStream originalErr = System.err;

    private LogCapture() {
        setLevel(Level.WARNING);
    }

    public static LogCapture start() {
        LogCapture capture = new LogCapture();
        capture.root.addHandler(capture);
        System.setErr(new PrintStream(capture.new CapturingStream(), true, StandardCharsets.UTF_8));
        return capture;
    }

    /** Returns all captured output. */
    public List<String> messages() {
        return List.copyOf(messages);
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
        System.setErr(originalErr);
    }

    private final class CapturingStream extends OutputStream {
        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            messages.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
            originalErr.write(bytes, offset, length);
        }
    }
}
