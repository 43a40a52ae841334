package io.rollcall.mock.junit;

import io.rollcall.mock.MockRegistry;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * A registry in JUnit's store, and what its tests have done with it. Thread-safe.
 *
 * <p>This class implements both interfaces, because JUnit before 5.13 closes only a {@code CloseableResource}, while
 * later versions expect an {@code AutoCloseable}.
 */
@SuppressWarnings("deprecation")
final class ManagedRegistry implements Store.CloseableResource, AutoCloseable {
    private final MockRegistry registry;
    /** The instances and faults from before a test class was set up, or null after that class has started a test. */
    private @Nullable Set<Object> stateBeforeSetup;

    private boolean hasClassSetup;
    private boolean hadRequestsBeforeReset;

    ManagedRegistry(MockRegistry registry) {
        this.registry = registry;
        this.stateBeforeSetup = readState();
    }

    MockRegistry registry() {
        return registry;
    }

    /** Records the state before the {@code @BeforeAll} methods of a class or a nested class run. */
    synchronized void recordStateBeforeSetup() {
        if (stateBeforeSetup == null) {
            stateBeforeSetup = readState();
        }
    }

    /** Returns whether a class has added instances or faults before its first test. Call this before each test. */
    synchronized boolean hasClassSetup() {
        if (stateBeforeSetup != null) {
            hasClassSetup |= !stateBeforeSetup.containsAll(readState());
            stateBeforeSetup = null;
        }
        return hasClassSetup;
    }

    private Set<Object> readState() {
        Set<Object> state = new HashSet<>(registry.instances());
        state.addAll(registry.faults().active());
        return state;
    }

    synchronized void reset() {
        hadRequestsBeforeReset = hasReceivedRequests();
        registry.reset();
    }

    /** Returns whether the registry has received a request since it started. */
    synchronized boolean hasReceivedRequests() {
        return hadRequestsBeforeReset || !registry.requests().isEmpty();
    }

    @Override
    public void close() {
        registry.close();
    }
}
