package io.rollcall.loadbalancer.internal.concurrent;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs application code for one load balancer, and logs the first failure of each callback. Errors count as failures,
 * because a library version conflict causes a {@link LinkageError}. This class is thread-safe.
 */
public final class Callbacks {
    /** The name of all listener methods in the log. */
    public static final String LISTENER = "LoadBalancerListener";

    private final String service;
    private final Consumer<String> log;
    private final BooleanSupplier holdsLock;
    private final Set<String> failedCallbacks = ConcurrentHashMap.newKeySet();
    private final Queue<String> pendingWarnings = new ConcurrentLinkedQueue<>();

    /**
     * Creates the callbacks of one balancer.
     *
     * @param holdsLock tests whether the current thread holds the balancer's lock, under which nothing is logged
     */
    public Callbacks(String service, Consumer<String> log, BooleanSupplier holdsLock) {
        this.service = service;
        this.log = log;
        this.holdsLock = holdsLock;
    }

    /** Returns the result of {@code callback}, or null if the callback throws. Allocates nothing. */
    public <A, R> @Nullable R call(String name, Function<A, @Nullable R> callback, A argument) {
        try {
            return callback.apply(argument);
        } catch (Throwable e) {
            recordFailure(name, e);
            return null;
        }
    }

    /** Returns the result of {@code callback}, or {@code fallback} if the callback returns null or throws. */
    public <A, R> R call(String name, Function<A, @Nullable R> callback, A argument, R fallback) {
        return Objects.requireNonNullElse(call(name, callback, argument), fallback);
    }

    /** Runs {@code callback}, and never throws. A capturing lambda allocates, so hot paths use a try block instead. */
    public void run(String name, Runnable callback) {
        Tasks.runSafely(callback, e -> recordFailure(name, e));
    }

    /** Logs {@code failure}, unless the callback with this name has failed before. */
    public void recordFailure(String name, Throwable failure) {
        if (!failedCallbacks.contains(name) && failedCallbacks.add(name)) {
            String message = service + ": " + name + " failed, which affects only what depends on its result."
                    + " Further failures are not logged.";
            warn(message, failure);
        }
    }

    /** Logs {@code warning} with the stack trace of {@code cause}. */
    public void warn(String warning, Throwable cause) {
        StringWriter stackTrace = new StringWriter();
        cause.printStackTrace(new PrintWriter(stackTrace));
        warn(warning + " Next: fix the cause of " + stackTrace.toString().strip());
    }

    /** Logs {@code warning}. A log can block, so a warning under the balancer's lock waits for {@link #flush}. */
    public void warn(String warning) {
        pendingWarnings.add(warning);
        flush();
    }

    /** Logs the pending warnings, unless the current thread holds the balancer's lock. */
    public void flush() {
        String warning;
        while (!holdsLock.getAsBoolean() && (warning = pendingWarnings.poll()) != null) {
            String line = warning;
            Tasks.runSafely(() -> log.accept(line), e -> {}); // A broken log cannot report its own failure.
        }
    }
}
