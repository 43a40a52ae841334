package io.rollcall.internal.discovery.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.StoredView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot file of one service. The file is read once, as a fallback for a failed first lookup. The file is written
 * when the service changes, at most once per second.
 *
 * <p><em>Concurrency:</em> thread-safe. The monitor is never held during disk access or callbacks.
 */
public final class SnapshotFile {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

    private final @Nullable SnapshotDirectory directory;
    private final String service;
    private final TimeSource time;
    private final ScheduledExecutorService scheduler;
    private final Executor diskExecutor;

    @GuardedBy("this")
    private boolean reading;

    @GuardedBy("this")
    private @Nullable StoredView storedView;

    @GuardedBy("this")
    private @Nullable RegistryException failure;

    @GuardedBy("this")
    private @Nullable ServiceView pendingView;

    @GuardedBy("this")
    private @Nullable ServiceView writtenView;

    @GuardedBy("this")
    private long lastWriteNanos;

    @GuardedBy("this")
    private boolean scheduled;

    /**
     * Creates a handle for the file of {@code service}.
     *
     * @param directory the snapshot directory, or null if snapshots are not stored
     * @param diskExecutor runs blocking tasks one at a time
     */
    public SnapshotFile(
            @Nullable SnapshotDirectory directory,
            String service,
            TimeSource time,
            ScheduledExecutorService scheduler,
            Executor diskExecutor) {
        this.directory = directory;
        this.service = service;
        this.time = time;
        this.scheduler = scheduler;
        this.diskExecutor = diskExecutor;
        this.lastWriteNanos = time.nanoTime() - WRITE_INTERVAL.toNanos();
    }

    /**
     * Reads the file in the background.
     *
     * @param onLateFailure receives the lookup failure if the lookup failed while the file was being read
     */
    public void read(Consumer<RegistryException> onLateFailure) {
        SnapshotDirectory sourceDirectory = directory;
        if (sourceDirectory == null) {
            return;
        }
        synchronized (this) {
            reading = true;
        }
        try {
            diskExecutor.execute(
                    () -> onReadResult(sourceDirectory.read(service).orElse(null), onLateFailure));
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            onReadResult(null, onLateFailure);
            LOG.debug("Not reading {} from disk: no thread is available, or the executor is shut down.", service, e);
        }
    }

    private void onReadResult(@Nullable StoredView view, Consumer<RegistryException> onLateFailure) {
        RegistryException lookupFailure;
        synchronized (this) {
            reading = false;
            storedView = view;
            lookupFailure = failure;
        }
        if (lookupFailure != null) {
            onLateFailure.accept(lookupFailure);
        }
    }

    /**
     * Returns whether the file is still being read. If so, {@code lookupFailure} is passed to the {@code onLateFailure}
     * callback when the read completes.
     */
    public synchronized boolean isPending(RegistryException lookupFailure) {
        failure = lookupFailure;
        return reading;
    }

    /** Returns the instance list that was read from disk, or null if there is none. Later calls return null. */
    public synchronized @Nullable StoredView take() {
        StoredView view = storedView;
        storedView = null;
        return view;
    }

    /** Schedules a write of {@code view}, unless the same view was written recently. */
    public void save(ServiceView view) {
        if (directory == null) {
            return;
        }
        long delayNanos;
        synchronized (this) {
            long elapsedNanos = time.nanoTime() - lastWriteNanos;
            if (pendingView == null
                    && isSame(view, writtenView)
                    && elapsedNanos < directory.rewriteInterval().toNanos()) {
                return;
            }
            pendingView = view;
            if (scheduled) {
                return;
            }
            scheduled = true;
            delayNanos = Math.max(0, WRITE_INTERVAL.toNanos() - elapsedNanos);
        }
        submitWrite(delayNanos);
    }

    /** Starts any scheduled write immediately. */
    public void flush() {
        if (directory != null) {
            submitWrite(0);
        }
    }

    private static boolean isSame(ServiceView view, @Nullable ServiceView other) {
        return other != null && !view.supersedes(other) && !other.supersedes(view) && !view.differsFrom(other);
    }

    private void submitWrite(long delayNanos) {
        try {
            if (delayNanos == 0) {
                diskExecutor.execute(this::writePendingView);
            } else {
                scheduler.schedule(this::flush, delayNanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            synchronized (this) {
                scheduled = false;
            }
            LOG.debug("Not writing {} to disk: no thread is available, or the executor is shut down.", service, e);
        }
    }

    private void writePendingView() {
        ServiceView view;
        synchronized (this) {
            view = pendingView;
            scheduled = false;
            if (view == null || directory == null) {
                return;
            }
            pendingView = null;
            writtenView = view;
            lastWriteNanos = time.nanoTime();
        }
        if (!directory.write(view)) {
            synchronized (this) {
                writtenView = null;
            }
        }
    }
}
