package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * A listener that records the snapshots that a registry pushes. A test cannot rely on the source of a service's current
 * snapshot, because a fetch that finishes after the push changes that source to {@code PULL}. Thread-safe.
 */
public final class PushedSnapshots implements InstrumentationListener {
    private final List<ServiceSnapshot> snapshots = new CopyOnWriteArrayList<>();

    @Override
    public void onServiceRefreshed(ServiceRefreshedEvent event) {
        if (event.snapshot().source() == Source.PUSH) {
            snapshots.add(event.snapshot());
        }
    }

    /** Waits until the registry has pushed a snapshot of {@code service} with exactly this many instances. */
    public ServiceSnapshot awaitPush(String service, int instanceCount) {
        return awaitPush(service, snapshot -> snapshot.instances().size() == instanceCount);
    }

    /** Waits until the registry has pushed a matching snapshot of {@code service}, and returns the first match. */
    public ServiceSnapshot awaitPush(String service, Predicate<ServiceSnapshot> condition) {
        return await("a push of " + service)
                .atMost(AWAIT_TIMEOUT)
                .until(() -> find(service, condition), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<ServiceSnapshot> find(String service, Predicate<ServiceSnapshot> condition) {
        return snapshots.stream()
                .filter(snapshot -> snapshot.service().equals(service))
                .filter(condition)
                .findFirst();
    }
}
