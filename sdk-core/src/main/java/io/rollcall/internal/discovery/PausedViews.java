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
 * The views of one service that a watch has {@linkplain io.rollcall.registry.WatchListener#paused paused}. They may be
 * a minute old, and another process may have an instance's address by then. So the next use waits for a refresh.
 *
 * <p><em>Concurrency:</em> threadsafe. State changes under this object's monitor, and {@link #isEmpty()} takes no lock.
 * The future may complete under the service's lock, so application code must depend on it asynchronously.
 */
final class PausedViews {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private final List<RegistryView> views = new ArrayList<>();
    /** Null if no view is paused. */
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

    /** Notes that waiting for {@code view} is pointless: it is watched again, or its registry is down. */
    synchronized void remove(RegistryView view) {
        CompletableFuture<Void> waiting = refreshed;
        if (views.remove(view) && views.isEmpty() && waiting != null) {
            clear(waiting);
            waiting.complete(null);
        }
    }

    /** Notes that a fetch has ended. After a periodic fetch, which no caller waits for, the view stays paused. */
    synchronized void fetched(RegistryView view) {
        if (refreshing) {
            remove(view);
        }
    }

    /** Fetches the paused views, once for all callers. The future completes when they are done, or after a timeout. */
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

    /** Waits for {@link #refresh}, or until {@code end} completes. The cached instances are used in any case. */
    void awaitRefresh(Consumer<RegistryView> fetch, CompletableFuture<?> end) {
        try {
            CompletableFuture.anyOf(refresh(fetch), end).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            // The caller's wait has ended, and the caller knows why.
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
