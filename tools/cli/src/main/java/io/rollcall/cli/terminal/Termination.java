package io.rollcall.cli.terminal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits for Ctrl-C or SIGTERM, and delays the JVM's exit until the command has shut down gracefully.
 *
 * <pre>{@code
 * try (Termination termination = Termination.installHook(); Something open = …) {
 *     termination.await();
 * }
 * }</pre>
 *
 * <p>Declare the {@code Termination} as the first resource, so that it is closed last.
 *
 * <p><em>Concurrency:</em> the shutdown hook uses one latch to signal the command's thread. The hook then waits on a
 * second latch until the command has finished. Interrupting the command's thread has the same effect as a signal.
 */
public final class Termination implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 20;

    private final CountDownLatch terminationRequested = new CountDownLatch(1);
    private final CountDownLatch commandFinished = new CountDownLatch(1);
    private final Thread hook = new Thread(this::requestAndWait, "rollcall-termination");

    private Termination() {}

    /**
     * Installs a shutdown hook that delays exit until {@link #close()} is called, for at most {@value #TIMEOUT_SECONDS}
     * seconds.
     */
    public static Termination installHook() {
        Termination termination = new Termination();
        Runtime.getRuntime().addShutdownHook(termination.hook);
        return termination;
    }

    /** Blocks until termination is requested. */
    public void await() {
        try {
            terminationRequested.await();
        } catch (InterruptedException e) {
            terminationRequested.countDown();
        }
    }

    /** Waits up to {@code millis}, and returns whether termination was requested. */
    public boolean await(long millis) {
        try {
            return terminationRequested.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            terminationRequested.countDown();
            return true;
        }
    }

    public boolean isRequested() {
        return terminationRequested.getCount() == 0;
    }

    /** Allows the JVM to exit. */
    @Override
    public void close() {
        commandFinished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the hook cannot be removed.
        }
    }

    private void requestAndWait() {
        terminationRequested.countDown();
        try {
            commandFinished.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
