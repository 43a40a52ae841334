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
public final class Noise extends Handler implements AutoCloseable {
    private final ConcurrentLinkedQueue<String> heard = new ConcurrentLinkedQueue<>();
    private final Logger root = Logger.getLogger("");
    private final PrintStream before = System.err;

    private Noise() {
        setLevel(Level.WARNING);
    }

    public static Noise listen() {
        Noise noise = new Noise();
        noise.root.addHandler(noise);
        System.setErr(new PrintStream(noise.new Lines(), true, StandardCharsets.UTF_8));
        return noise;
    }

    /** Returns all captured output. */
    public List<String> heard() {
        return List.copyOf(heard);
    }

    @Override
    public void publish(LogRecord logged) {
        if (isLoggable(logged)) {
            heard.add(logged.getLevel() + " " + logged.getLoggerName() + ": " + logged.getMessage() + " "
                    + logged.getThrown());
        }
    }

    @Override
    public void flush() {
        // This handler has no buffer.
    }

    @Override
    public void close() {
        root.removeHandler(this);
        System.setErr(before);
    }

    private final class Lines extends OutputStream {
        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            heard.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
            before.write(bytes, offset, length);
        }
    }
}
