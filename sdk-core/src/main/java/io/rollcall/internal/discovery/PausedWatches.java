package io.rollcall.internal.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.internal.BlockingWait;
import io.rollcall.internal.timer.CallTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which registries have {@linkplain io.rollcall.registry.WatchListener#onPause paused} their watch of one
 * service. While a watch is paused, the cached instances may be a minute old. In that time, another process may have
 * taken over the address of an instance. The next use of the service therefore waits until the instances have been
 * fetched again.
 *
 * <p><em>Concurrency:</em> thread-safe. {@link #isEmpty()} takes no lock. {@code refreshFuture} may complete while a
 * thread holds the service's lock. Application callbacks on that future must therefore run on another thread.
 */
final class PausedWatches {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    @GuardedBy("this")
    private final List<ServiceUpdater> updaters = new ArrayList<>();
    /** Completes when the paused watches have been refreshed. The field is null if no watch is paused. */
    private volatile @Nullable CompletableFuture<Void> refreshFuture;

    @GuardedBy("this")
    private boolean refreshing;

    boolean isEmpty() {
        return refreshFuture == null;
    }

    synchronized void add(ServiceUpdater updater) {
        if (!updaters.contains(updater)) {
            updaters.add(updater);
        }
        if (refreshFuture == null) {
            refreshFuture = new CompletableFuture<>();
        }
    }

    /** Stops waiting for a refresh of {@code updater}, because the watch has resumed or the registry is down. */
    synchronized void remove(ServiceUpdater updater) {
        CompletableFuture<Void> future = refreshFuture;
        if (updaters.remove(updater) && updaters.isEmpty() && future != null) {
            clear(future);
            future.complete(null);
        }
    }

    /**
     * Records that a fetch has completed. If no caller was waiting for this fetch, the watch stays paused, and the next
     * caller still triggers a refresh.
     */
    synchronized void onFetchEnd(ServiceUpdater updater) {
        if (refreshing) {
            remove(updater);
        }
    }

    /**
     * Fetches the instance lists of all paused watches. Concurrent callers share the same fetches. The returned future
     * completes when the fetches finish or time out.
     */
    CompletableFuture<Void> refresh() {
        CompletableFuture<Void> future;
        List<ServiceUpdater> pausedUpdaters;
        synchronized (this) {
            future = refreshFuture;
            if (future == null || refreshing) {
                return future == null ? CompletableFuture.completedFuture(null) : future;
            }
            refreshing = true;
            pausedUpdaters = List.copyOf(updaters);
        }
        CallTimer.scheduleTimeout(future, REFRESH_TIMEOUT, () -> {
            clear(future);
            future.complete(null);
        });
        pausedUpdaters.forEach(ServiceUpdater::startFetch);
        return future;
    }

    /**
     * Waits until {@link #refresh} or {@code stopSignal} completes. If the refresh fails, the caller continues with the
     * cached instances.
     */
    void awaitRefresh(CompletableFuture<?> stopSignal) {
        try {
            BlockingWait.await(refresh(), stopSignal, Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void clear(CompletableFuture<Void> future) {
        if (refreshFuture == future) {
            updaters.clear();
            refreshFuture = null;
            refreshing = false;
        }
    }
}
