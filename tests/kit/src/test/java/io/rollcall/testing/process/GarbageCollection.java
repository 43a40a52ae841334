package io.rollcall.testing.process;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Collection;

/** Waits for objects to be collected. Another thread may still hold one during the first {@link System#gc()}. */
public final class GarbageCollection {
    private GarbageCollection() {}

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
