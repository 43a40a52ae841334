package io.rollcall.rules;

import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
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
    private final Consumer<RuleDocument> onRules;
    private final Consumer<RuleException> onInvalidRules;
    private byte[] lastContent = UNREADABLE;
    private byte[] processedContent = UNREADABLE;
    /** The number of consecutive reads that returned {@link #lastContent}. */
    private int identicalReads;

    private volatile @Nullable RuleDocument currentDocument;
    private @Nullable Future<?> pollTask;

    private RuleWatcher(Builder builder) {
        this.file = builder.file;
        this.caller = builder.caller;
        this.base = builder.base;
        this.interval = builder.interval;
        this.ownsScheduler = builder.scheduler == null;
        this.scheduler = builder.scheduler == null
                ? Executors.newSingleThreadScheduledExecutor(DaemonThreads.newFactory("rollcall-rules"))
                : builder.scheduler;
        this.onRules = builder.onRules;
        this.onInvalidRules = builder.onInvalidRules;
    }

    /** Returns a builder for a watcher of {@code file}. */
    public static Builder builder(Path file) {
        Objects.requireNonNull(file, "file");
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
        if (pollTask != null) {
            throw new IllegalStateException("watcher of " + file + ": was already started");
        }
        lastContent = RuleDocument.readRegularFile(file);
        processedContent = lastContent;
        publishDocument(RuleDocument.parse(lastContent, file.toString(), caller, base));
        pollTask = Tasks.repeat(scheduler, interval, interval, this::reloadIfChanged, this::logReadFailure);
        return this;
    }

    /** Returns the last valid document, or null if {@link #start()} has not been called. */
    public @Nullable RuleDocument current() {
        return currentDocument;
    }

    /** Stops polling. If you supplied the scheduler, a read that is in progress is allowed to complete. */
    @Override
    public synchronized void close() {
        if (pollTask != null) {
            pollTask.cancel(false);
        }
        if (ownsScheduler) {
            scheduler.shutdownNow();
        }
    }

    private void logReadFailure(Throwable e) {
        LOG.log(Level.ERROR, "reading " + file + " failed; keeping the previous rules", e);
    }

    private void reloadIfChanged() {
        byte[] content;
        RuleException readFailure = null;
        try {
            content = RuleDocument.readRegularFile(file);
        } catch (RuleException e) {
            content = UNREADABLE;
            readFailure = e;
        }
        identicalReads = Arrays.equals(content, lastContent) ? identicalReads + 1 : 1;
        lastContent = content;
        if (identicalReads < (looksComplete(content) ? 2 : MAX_INCOMPLETE_READS)
                || Arrays.equals(content, processedContent)) {
            return;
        }
        processedContent = content;
        if (readFailure != null) {
            notifyConsumer(onInvalidRules, readFailure);
            return;
        }
        try {
            publishDocument(RuleDocument.parse(content, file.toString(), caller, base));
        } catch (RuleException e) {
            notifyConsumer(onInvalidRules, e);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            notifyConsumer(onInvalidRules, RuleDocument.invalidRules(file.toString(), "cannot be loaded: " + e, e));
        } catch (OutOfMemoryError e) {
            processedContent = UNREADABLE; // The next poll parses the file again.
            throw e;
        }
    }

    /** Returns whether the content ends with a newline or a closing JSON bracket, and therefore looks complete. */
    private static boolean looksComplete(byte[] content) {
        int last = content.length - 1;
        if (last > 0 && content[last] == 0) { // the high byte of UTF-16
            last--;
        }
        return content == UNREADABLE || (last >= 0 && "\n}]".indexOf(content[last]) >= 0);
    }

    private void publishDocument(RuleDocument document) {
        currentDocument = document;
        notifyConsumer(onRules, document);
    }

    /** Calls the consumer and logs any exception, so that polling continues. */
    private <T> void notifyConsumer(Consumer<T> consumer, T value) {
        Tasks.runSafely(
                () -> consumer.accept(value), e -> LOG.log(Level.ERROR, "a consumer of " + file + " failed", e));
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
        private Consumer<RuleDocument> onRules = document -> {};
        private Consumer<RuleException> onInvalidRules =
                e -> LOG.log(Level.WARNING, "Rejected the new rules and kept the previous rules: {0}", e.getMessage());

        private Builder(Path file) {
            this.file = file;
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
            this.onRules = Objects.requireNonNull(consumer, "onRules");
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
