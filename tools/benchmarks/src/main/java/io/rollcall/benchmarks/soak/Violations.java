package io.rollcall.benchmarks.soak;

import io.rollcall.time.TimeSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Collects invariant violations, and reports each violation immediately. This class is thread-safe. */
final class Violations {
    private static final int MAX_MESSAGES = 100;

    private final TimeSource time;
    private final long startNanos;
    private final Consumer<String> out;
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final LongAdder count = new LongAdder();

    Violations(TimeSource time, Consumer<String> out) {
        this.time = time;
        this.startNanos = time.nanoTime();
        this.out = out;
    }

    void add(String description) {
        count.increment();
        if (messages.size() < MAX_MESSAGES) {
            String line =
                    String.format(Locale.ROOT, "after %.1f s: %s", (time.nanoTime() - startNanos) / 1e9, description);
            messages.add(line);
            out.accept("VIOLATION " + line);
        }
    }

    long count() {
        return count.sum();
    }

    /** Returns the first 100 violations. */
    List<String> messages() {
        return List.copyOf(messages);
    }
}
