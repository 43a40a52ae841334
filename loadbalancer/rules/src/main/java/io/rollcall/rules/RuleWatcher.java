package io.rollcall.rules;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Polls a rule file and passes each changed document to a consumer. If a document is invalid, the watcher reports it
 * once and keeps the previous rules.
 *
 * <p>New content is accepted after two consecutive reads return the same bytes. A file that does not end with a newline
 * or a closing bracket may be incomplete. For such a file, the watcher waits for ten identical reads. To avoid partial
 * reads, write a temporary file and rename it.
 *
 * <p><em>Concurrency:</em> the scheduler runs one poll at a time, and also calls the consumers. After startup, only the
 * polling task accesses the polling state. {@link #start()} safely publishes the initial state by scheduling the first
 * poll.
 *
 * @since 0.1
 */
public final class RuleWatcher implements AutoCloseable {
    private static final Logger LOG = System.getLogger(RuleWatcher.class.getName());
    /**
     * Stands in for the content of a file that cannot be read. No valid document equals this value, which is a single
     * NUL byte.
     */
    private static final byte[] UNREADABLE = {0};
    /** The number of identical reads that are required if the file looks incomplete. */
    private static final int MAX_INCOMPLETE_READS = 10;

    private final Path file;
    private final CallerIdentity caller;
    private final Function<String, ServicePolicy> base;
    private final Duration interval;
    private final ScheduledExecutorService scheduler;
    private final boolean ownsScheduler;
    private final Consumer<RuleDocument> rules;
    private final Consumer<RuleException> onInvalidRules;
    private byte[] seen = UNREADABLE;
    private byte[] settled = UNREADABLE;
    /** The number of consecutive reads that returned {@link #seen}. */
    private int times;

    private volatile @Nullable RuleDocument current;
    private @Nullable Future<?> readings;

    private RuleWatcher(Builder from) {
        this.file = from.file;
        this.caller = from.caller;
        this.base = from.base;
        this.interval = from.interval;
        this.ownsScheduler = from.scheduler == null;
        this.scheduler = from.scheduler == null
                ? Executors.newSingleThreadScheduledExecutor(RuleWatcher::newThread)
                : from.scheduler;
        this.rules = from.rules;
        this.onInvalidRules = from.onInvalidRules;
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "rollcall-rules");
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a builder for a watcher of {@code file}. */
    public static Builder builder(Path file) {
        return new Builder(file);
    }

    /**
     * Loads the file, passes the document to the consumer, and starts polling for changes.
     *
     * @return this watcher
     * @throws RuleException if the file is unreadable or invalid, in which case polling does not start
     * @throws IllegalStateException if the watcher was already started
     */
    public synchronized RuleWatcher start() {
        if (readings != null) {
            throw new IllegalStateException("watcher of " + file + ": was already started");
        }
        seen = RuleDocument.regularFile(file);
        settled = seen;
        take(RuleDocument.parse(seen, file.toString(), caller, base));
        long nanos = interval.toNanos();
        readings = scheduler.scheduleWithFixedDelay(this::read, nanos, nanos, TimeUnit.NANOSECONDS);
        return this;
    }

    /** Returns the last valid document, or null if {@link #start()} has not been called. */
    public @Nullable RuleDocument current() {
        return current;
    }

    /** Stops polling. If you supplied the scheduler, a read that is in progress is allowed to complete. */
    @Override
    public synchronized void close() {
        if (readings != null) {
            readings.cancel(false);
        }
        if (ownsScheduler) {
            scheduler.shutdownNow();
        }
    }

    /** Polls the file once. This method must not throw, because the scheduler would then stop polling. */
    private void read() {
        try {
            readOnce();
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "reading " + file + " failed; keeping the previous rules", e);
        }
    }

    private void readOnce() {
        byte[] now;
        RuleException unreadable = null;
        try {
            now = RuleDocument.regularFile(file);
        } catch (RuleException e) {
            now = UNREADABLE;
            unreadable = e;
        }
        times = Arrays.equals(now, seen) ? times + 1 : 1;
        seen = now;
        if (times < (isWhole(now) ? 2 : MAX_INCOMPLETE_READS) || Arrays.equals(now, settled)) {
            return;
        }
        settled = now;
        if (unreadable != null) {
            passTo(onInvalidRules, unreadable);
            return;
        }
        try {
            take(RuleDocument.parse(now, file.toString(), caller, base));
        } catch (RuleException e) {
            passTo(onInvalidRules, e);
        }
    }

    /** Returns whether the content ends with a newline or a closing JSON bracket, and therefore looks complete. */
    private static boolean isWhole(byte[] content) {
        return content == UNREADABLE || content.length > 0 && "\n}]".indexOf(content[content.length - 1]) >= 0;
    }

    private void take(RuleDocument document) {
        current = document;
        passTo(rules, document);
    }

    /** Calls the consumer and logs any exception, so that polling continues. */
    private <T> void passTo(Consumer<T> consumer, T value) {
        try {
            consumer.accept(value);
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "a consumer of " + file + " failed", e);
        }
    }

    /**
     * A builder for {@link RuleWatcher}. This class is not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private final Path file;
        private CallerIdentity caller = CallerIdentity.unknown();
        private Function<String, ServicePolicy> base = RuleDocument.DEFAULTS;
        private Duration interval = Duration.ofSeconds(1);
        private @Nullable ScheduledExecutorService scheduler;
        private Consumer<RuleDocument> rules = document -> {};
        private Consumer<RuleException> onInvalidRules =
                e -> LOG.log(Level.WARNING, "Rejected the new rules and kept the previous rules: {0}", e.getMessage());

        private Builder(Path file) {
            this.file = Objects.requireNonNull(file);
        }

        /** Sets the caller for which documents are loaded. Default: {@link CallerIdentity#unknown()}. */
        public Builder caller(CallerIdentity caller) {
            this.caller = Objects.requireNonNull(caller, "caller");
            return this;
        }

        /**
         * Sets the base policies on top of which each document's settings are applied, as in
         * {@link RuleDocument#load(Path, CallerIdentity, Function)}. Default: {@link ServicePolicy#defaults()}.
         */
        public Builder base(Function<String, ServicePolicy> base) {
            this.base = Objects.requireNonNull(base, "base");
            return this;
        }

        /**
         * Sets the polling interval. A change takes effect after one to two intervals. Default: 1 second.
         *
         * @throws IllegalArgumentException if {@code interval} is not positive
         */
        public Builder interval(Duration interval) {
            Objects.requireNonNull(interval, "interval");
            if (interval.isNegative() || interval.isZero()) {
                throw new IllegalArgumentException("interval: " + DurationFormat.of(interval) + " (expected: > 0)");
            }
            this.interval = interval;
            return this;
        }

        /**
         * Sets the scheduler that polls the file and calls the consumers. The watcher does not shut this scheduler
         * down. By default, the watcher uses a dedicated daemon thread.
         */
        public Builder scheduler(ScheduledExecutorService scheduler) {
            this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
            return this;
        }

        /**
         * Sets the consumer that receives the first document and each valid update. The default consumer does nothing.
         */
        public Builder onRules(Consumer<RuleDocument> consumer) {
            this.rules = Objects.requireNonNull(consumer, "onRules");
            return this;
        }

        /** Sets the consumer that is notified once for each invalid document. The default consumer logs a warning. */
        public Builder onInvalidRules(Consumer<RuleException> consumer) {
            this.onInvalidRules = Objects.requireNonNull(consumer, "onInvalidRules");
            return this;
        }

        /** Creates the watcher without starting it. */
        public RuleWatcher build() {
            return new RuleWatcher(this);
        }
    }
}
