package io.rollcall.internal.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
final class PausedViews {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private final List<RegistryView> views = new ArrayList<>();
    /** Completes when the paused views have been refreshed. The field is null if no view is paused. */
    private volatile @Nullable CompletableFuture<Void> refreshed;

    private boolean refreshing;

    boolean isEmpty() {
        return refreshed == null;
    }

    synchronized void add(RegistryView view) {
        if (!views.contains(view)) {
            views.add(view);
        }
        if (refreshed == null) {
            refreshed = new CompletableFuture<>();
        }
    }

    /** Stops waiting for a refresh of {@code view}, because the watch has resumed or the registry is down. */
    synchronized void remove(RegistryView view) {
        CompletableFuture<Void> waiting = refreshed;
        if (views.remove(view) && views.isEmpty() && waiting != null) {
            clear(waiting);
            waiting.complete(null);
        }
    }

    /**
     * Records that a fetch has completed. If no caller was waiting for this fetch, the view stays paused, and the next
     * caller still triggers a refresh.
     */
    synchronized void onFetchEnd(RegistryView view) {
        if (refreshing) {
            remove(view);
        }
    }

    /**
     * Fetches the instance lists of all paused views. Concurrent callers share the same fetches. The returned future
     * completes when the fetches finish or time out.
     */
    CompletableFuture<Void> refresh(Consumer<RegistryView> fetch) {
        CompletableFuture<Void> waiting;
        List<RegistryView> toFetch;
        synchronized (this) {
            waiting = refreshed;
            if (waiting == null || refreshing) {
                return waiting == null ? CompletableFuture.completedFuture(null) : waiting;
            }
            refreshing = true;
            toFetch = List.copyOf(views);
        }
        CompletableFuture.delayedExecutor(REFRESH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> {
                    clear(waiting);
                    waiting.complete(null);
                });
        toFetch.forEach(fetch);
        return waiting;
    }

    /**
     * Waits until {@link #refresh} or {@code end} completes. If the refresh fails, the caller continues with the cached
     * instances.
     */
    void awaitRefresh(Consumer<RegistryView> fetch, CompletableFuture<?> end) {
        try {
            CompletableFuture.anyOf(refresh(fetch), end).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            // The future {@code end} has failed. The caller passed in that future and handles its failure.
        }
    }

    private synchronized void clear(CompletableFuture<Void> waiting) {
        if (refreshed == waiting) {
            views.clear();
            refreshed = null;
            refreshing = false;
        }
    }
}
