package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Occupies the carriers of virtual threads, as an application's computing tasks do, but without using the CPU. A test
 * that uses this class must be {@code @Isolated}.
 */
public final class Carriers implements AutoCloseable {
    public static final int COUNT = Runtime.getRuntime().availableProcessors();

    private static final ThreadLocal<Runnable> PINNED_TASK = new ThreadLocal<>();

    private final CompletableFuture<Void> release = new CompletableFuture<>();

    private Carriers() {}

    /** Returns when {@code count} carriers are occupied. */
    public static Carriers occupy(int count) throws InterruptedException {
        Carriers carriers = new Carriers();
        Semaphore occupied = new Semaphore(0);
        for (int i = 0; i < count; i++) {
            Thread.startVirtualThread(() -> runPinned(() -> {
                occupied.release();
                carriers.release.join();
            }));
        }
        if (!occupied.tryAcquire(count, AWAIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            carriers.close();
            throw new IllegalStateException("Another test occupies a carrier.");
        }
        return carriers;
    }

    /** Runs {@code task} in a class initializer, which pins a virtual thread to its carrier. */
    public static void runPinned(Runnable task) {
        PINNED_TASK.set(task);
        try (InputStream classFile = Carriers.class.getResourceAsStream("Carriers$Initializer.class")) {
            MethodHandles.lookup().defineHiddenClass(classFile.readAllBytes(), /* initialize= */ true);
        } catch (IOException | IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static void runPinnedTask() {
        PINNED_TASK.get().run();
    }

    @Override
    public void close() {
        release.complete(null);
    }

    static final class Initializer {
        static {
            runPinnedTask();
        }

        private Initializer() {}
    }
}
