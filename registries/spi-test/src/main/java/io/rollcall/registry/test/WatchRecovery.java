package io.rollcall.registry.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Checks that changes arrive again after an {@link Error} in a watch. The backend may deliver the change again after a
 * backoff, or end the watch. Like the SDK, this class replaces a watch that has ended.
 */
final class WatchRecovery implements WatchListener {
    private static final Duration FAILURE_PERIOD = Duration.ofMillis(500);
    private static final int MAX_ATTEMPTS_PER_PERIOD = 20;

    private final RegistryBackendContract contract;
    private final AtomicInteger errorCount = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile int maxErrors;
    private volatile @Nullable ServiceView newestView;
    private volatile @Nullable Watch watch;

    /** Creates a check whose listener fails {@code maxErrors} times, or until the failure period has passed. */
    WatchRecovery(RegistryBackendContract contract, int maxErrors) {
        this.contract = contract;
        this.maxErrors = maxErrors;
    }

    void run() {
        openWatch();
        awaitInstances(0, "the watch delivers the first view");

        contract.add(RegistryBackendContract.orders());
        contract.await().until(() -> errorCount.get() > 0);
        if (maxErrors > 1) {
            contract.await().pollDelay(FAILURE_PERIOD).until(() -> true);
            assertThat(errorCount).as("attempts in %s", FAILURE_PERIOD).hasValueLessThan(MAX_ATTEMPTS_PER_PERIOD);
            maxErrors = 0;
        }
        awaitInstances(1, "after an error, the watch ends or delivers the change again");

        contract.remove(RegistryBackendContract.orders());
        awaitInstances(0, "the watch delivers a later change");
    }

    private void openWatch() {
        Watch endedWatch = watch;
        if (endedWatch != null) {
            endedWatch.close();
        }
        watch = contract.backend().watch(Set.of("orders"), this);
    }

    private void awaitInstances(int count, String expectation) {
        contract.await().alias(expectation).until(() -> {
            if (ended.getAndSet(false)) {
                openWatch();
            }
            ServiceView view = newestView;
            return view != null && view.instances().size() == count;
        });
    }

    @Override
    public void onChange(ServiceView view) {
        if (!view.instances().isEmpty() && errorCount.get() < maxErrors) {
            errorCount.incrementAndGet();
            throw new StackOverflowError("thrown by the contract test"); // An OutOfMemoryError could abort JUnit.
        }
        ServiceView previousView = newestView;
        if (previousView == null || view.supersedes(previousView)) {
            newestView = view;
        }
    }

    @Override
    public void onKeepAlive() {}

    @Override
    public void onEnd(@Nullable RegistryException cause) {
        ended.set(true);
    }
}
