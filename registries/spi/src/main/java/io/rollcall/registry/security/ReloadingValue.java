package io.rollcall.registry.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is loaded from files, and reloaded when their content changes. If the new content is unreadable or
 * invalid, the previous value is kept. Each distinct failure is logged once.
 *
 * <p><em>Concurrency:</em> thread-safe. The files are read while this object's monitor is held.
 *
 * @param <F> the type of the file content, which is compared with {@code equals}
 */
final class ReloadingValue<F, T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingValue.class);

    private final String name;
    private final Supplier<F> files;
    private final Function<F, T> parser;

    @GuardedBy("this")
    private F content;

    @GuardedBy("this")
    private T value;

    @GuardedBy("this")
    private String lastError = "";

    /**
     * Loads the initial value. Both functions must throw {@link IllegalArgumentException} if a file is unreadable or
     * invalid.
     *
     * @param name a singular noun that describes the value in log messages
     */
    ReloadingValue(String name, Supplier<F> files, Function<F, T> parser) {
        this.name = name;
        this.files = files;
        this.parser = parser;
        this.content = files.get();
        this.value = parser.apply(content);
    }

    /** Rereads the files, and returns the latest valid value. */
    @Override
    public synchronized T get() {
        try {
            F newContent = files.get();
            if (!newContent.equals(content)) {
                value = parser.apply(newContent);
                content = newContent;
                LOG.info("The {} was renewed.", name);
            }
            lastError = "";
        } catch (IllegalArgumentException e) {
            logOnce(String.valueOf(e.getMessage()));
        }
        return value;
    }

    /** Returns the latest valid value without rereading the files. */
    synchronized T current() {
        return value;
    }

    @GuardedBy("this")
    private void logOnce(String reason) {
        if (!reason.equals(lastError)) {
            lastError = reason;
            LOG.warn("Failed to reload the {}; keeping the previous version: {}", name, reason);
        }
    }
}
