package io.rollcall.internal.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a {@link io.rollcall.Rollcall} when the JVM shuts down. This class is thread-safe. */
public record ShutdownHook(Thread thread) {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownHook.class);

    public static ShutdownHook add(Runnable close) {
        ShutdownHook hook = new ShutdownHook(new Thread(close, "rollcall-shutdown"));
        try {
            Runtime.getRuntime().addShutdownHook(hook.thread);
        } catch (IllegalStateException e) {
            LOG.debug("The JVM is already shutting down.", e);
        }
        return hook;
    }

    /**
     * Removes the shutdown hook. Call this method only after closing has finished. Until then, the hook keeps the JVM
     * from exiting in the middle of the close.
     */
    public void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            LOG.debug("The JVM is shutting down, and the hook is running.", e);
        }
    }
}
