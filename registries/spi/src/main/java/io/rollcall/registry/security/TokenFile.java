package io.rollcall.registry.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.registry.internal.text.TextFile;
import io.rollcall.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a token from a file that may be replaced at runtime. Changes are detected by comparing the file content.
 * Modification times are unreliable, because Kubernetes updates mounted secrets through symbolic links.
 *
 * <p><em>Concurrency:</em> thread-safe. The monitor is held while the file is read.
 */
final class TokenFile implements Supplier<String> {
    private static final Duration MIN_READ_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_BYTES = 16 << 10;

    private final Path file;
    private final TimeSource clock;

    @GuardedBy("this")
    private @Nullable ReloadingValue<String, String> token;

    @GuardedBy("this")
    private long lastReadNanos;

    TokenFile(Path file, TimeSource clock) {
        this.file = file;
        this.clock = clock;
        expire();
    }

    @Override
    public synchronized String get() {
        ReloadingValue<String, String> value = token;
        long now = clock.nanoTime();
        if (value == null) {
            value = loadInitialToken();
            token = value;
            lastReadNanos = now;
            return value.current();
        }
        if (now - lastReadNanos < MIN_READ_INTERVAL.toNanos()) {
            return value.current();
        }
        lastReadNanos = now;
        return value.get();
    }

    private ReloadingValue<String, String> loadInitialToken() {
        try {
            return new ReloadingValue<>("token", this::read, UnaryOperator.identity());
        } catch (IllegalArgumentException e) {
            throw new CredentialsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Forces the next call to reread the file. */
    synchronized void expire() {
        lastReadNanos = clock.nanoTime() - MIN_READ_INTERVAL.toNanos();
    }

    private String read() {
        String content = TextFile.read("tokenFile", file, MAX_BYTES).strip();
        if (content.isEmpty()) {
            throw new IllegalArgumentException("tokenFile: " + file + " is empty (expected: a token)");
        }
        return content;
    }
}
