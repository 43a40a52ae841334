package io.rollcall.internal.discovery;

import io.rollcall.internal.call.CallTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which registries have {@linkplain io.rollcall.registry.WatchListener#onPause paused} their watch of one
 * service. While a watch is paused, the cached instances may be a minute old. In that time, another process may have
 * taken over the address of an instance. The next use of the service therefore waits until the instances have been
 * fetched again.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. State changes happen under this object's monitor, and
 * {@link #isEmpty()} takes no lock. The {@code refreshed} future may complete while a thread holds the service's lock.
 * Application callbacks on that future must therefore run on another thread.
 */
final class PausedWatches {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private final List<ServiceUpdater> updaters = new ArrayList<>();
    /** Completes when the paused watches have been refreshed. The field is null if no watch is paused. */
    private volatile @Nullable CompletableFuture<Void> refreshed;

    private boolean refreshing;

    boolean isEmpty() {
        return refreshed == null;
    }

    synchronized void add(ServiceUpdater updater) {
        if (!updaters.contains(updater)) {
            updaters.add(updater);
        }
        if (refreshed == null) {
            refreshed = new CompletableFuture<>();
        }
    }

    /** Stops waiting for a refresh of {@code updater}, because the watch has resumed or the registry is down. */
    synchronized void remove(ServiceUpdater updater) {
        CompletableFuture<Void> waiting = refreshed;
        if (updaters.remove(updater) && updaters.isEmpty() && waiting != null) {
            clear(waiting);
            waiting.complete(null);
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
        CompletableFuture<Void> waiting;
        List<ServiceUpdater> toFetch;
        synchronized (this) {
            waiting = refreshed;
            if (waiting == null || refreshing) {
                return waiting == null ? CompletableFuture.completedFuture(null) : waiting;
            }
            refreshing = true;
            toFetch = List.copyOf(updaters);
        }
        CallTimer.scheduleTimeout(waiting, REFRESH_TIMEOUT, () -> {
            clear(waiting);
            waiting.complete(null);
        });
        toFetch.forEach(ServiceUpdater::startFetch);
        return waiting;
    }

    /**
     * Waits until {@link #refresh} or {@code end} completes. If the refresh fails, the caller continues with the cached
     * instances.
     */
    void awaitRefresh(CompletableFuture<?> end) {
        try {
            CompletableFuture.anyOf(refresh(), end).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            // The future {@code end} has failed. The caller passed in that future and handles its failure.
        }
    }

    private synchronized void clear(CompletableFuture<Void> waiting) {
        if (refreshed == waiting) {
            updaters.clear();
            refreshed = null;
            refreshing = false;
        }
    }
}
