package io.rollcall.registry.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.WatchListener;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link WatchListener} that records all notifications, for use in tests. The {@code await} methods time out after 60
 * seconds. This class is thread-safe.
 *
 * @since 0.1
 */
public class RecordingListener implements WatchListener {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

    private final List<ServiceView> views = new CopyOnWriteArrayList<>();
    private final List<String> ends = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final List<String> confirmations = new CopyOnWriteArrayList<>();
    private final AtomicInteger keepAlives = new AtomicInteger();
    private final AtomicInteger addressChanges = new AtomicInteger();
    private volatile @Nullable RegistryException cause;

    /** Creates a listener with no recorded notifications. */
    public RecordingListener() {}

    @Override
    public void onChange(ServiceView view) {
        views.add(view);
    }

    @Override
    public void onConfirmation(String service) {
        confirmations.add(service);
    }

    @Override
    public void onKeepAlive() {
        keepAlives.incrementAndGet();
    }

    @Override
    public void onServiceFailure(String service, RegistryException cause) {
        failures.add(service + ": " + cause.getMessage());
    }

    @Override
    public void onAddressChange() {
        addressChanges.incrementAndGet();
    }

    @Override
    public void onEnd(@Nullable RegistryException failure) {
        cause = failure;
        ends.add(String.valueOf(failure));
    }

    /** Waits for a view that matches the predicate, and returns the first such view. */
    public ServiceView awaitView(Predicate<ServiceView> condition) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(views.stream().anyMatch(condition))
                        .withFailMessage(
                                "None of %d views matches. Failures: %s. End of the watch: %s",
                                views.size(), failures, ends)
                        .isTrue());
        return views.stream().filter(condition).findFirst().orElseThrow();
    }

    /**
     * Waits until the watch has ended. Returns the failure that ended the watch, or null if the watch ended normally.
     */
    public @Nullable RegistryException awaitEnd() {
        await().atMost(AWAIT_TIMEOUT).until(() -> !ends.isEmpty());
        return cause;
    }

    /** Waits for {@code count} further calls of {@link #onConfirmation} for {@code service}. */
    public void awaitConfirmed(String service, int count) {
        int initialCount = confirmations(service);
        await().atMost(AWAIT_TIMEOUT).until(() -> confirmations(service) >= initialCount + count);
    }

    private int confirmations(String service) {
        return Collections.frequency(confirmations, service);
    }

    /** Waits until {@link #onKeepAlive} has been called at least {@code count} times. */
    public void awaitKeepAlives(int count) {
        await().atMost(AWAIT_TIMEOUT).until(() -> keepAlives.get() >= count);
    }

    /** Returns the number of calls to {@link #onKeepAlive}. */
    public int keepAlives() {
        return keepAlives.get();
    }

    /** Returns the number of calls to {@link #onAddressChange}. */
    public int moves() {
        return addressChanges.get();
    }

    /** Returns all views received so far, oldest first. */
    public List<ServiceView> views() {
        return List.copyOf(views);
    }

    /**
     * Returns the reported service failures, each formatted as {@code service: message}. The service name may be empty.
     */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the number of calls to {@link #onEnd}. */
    public int ends() {
        return ends.size();
    }
}
