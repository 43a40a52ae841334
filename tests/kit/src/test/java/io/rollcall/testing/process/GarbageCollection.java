package io.rollcall.testing.process;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Replaces {@link System#gc()} in tests. JDK 17 ignores that call while another thread is decompressing a class from a
 * jar, so one call proves nothing.
 */
public final class GarbageCollection {
    private GarbageCollection() {}

    /** Requests garbage collections until one has run. */
    public static void collectGarbage() {
        awaitCollection(List.of(new WeakReference<>(new Object())));
    }

    /** Requests garbage collections until all {@code references} are cleared. Fails after one minute. */
    public static void awaitCollection(Collection<? extends Reference<?>> references) {
        await("the collection of " + references.size() + " objects")
                .atMost(AWAIT_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    System.gc();
                    return references.stream().allMatch(reference -> reference.refersTo(null));
                });
    }
}
