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
 * Tracks which registries have {@linkplain io.rollcall.registry.WatchListener#paused paused} their watch of one
 * service. While a watch is paused, the cached instances may be a minute old. Another process may have taken over an
 * instance's address in that time, so the next use of the service waits for a refresh.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. State changes happen under this object's monitor, and {@link
 * #isEmpty()} takes no lock. The {@code refreshed} future may complete under the service's lock, so application
 * callbacks must be attached asynchronously.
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

    /** Records that a fetch has completed. The view stays paused if no caller was waiting for the fetch. */
    synchronized void fetched(RegistryView view) {
        if (refreshing) {
            remove(view);
        }
    }

    /**
     * Starts one shared fetch of the paused views. The returned future completes when the fetches finish or time out.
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
            // The caller's future failed, and the caller handles that failure.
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
