package io.rollcall.internal.discovery.disk;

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
 * <p><em>Concurrency:</em> this object's monitor guards the state. The monitor is never held during disk access or
 * callbacks.
 */
public final class SnapshotFile {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

    private final @Nullable SnapshotDirectory directory;
    private final String service;
    private final TimeSource time;
    private final ScheduledExecutorService scheduler;
    private final Executor disk;
    private boolean reading;
    private @Nullable StoredView stored;
    private @Nullable RegistryException failure;
    private @Nullable ServiceView waiting;
    private @Nullable ServiceView written;
    private long writtenNanos;
    private boolean scheduled;

    /**
     * Creates a handle for the file of {@code service}.
     *
     * @param directory the snapshot directory, or null if snapshots are not stored
     * @param disk runs blocking tasks one at a time
     */
    public SnapshotFile(
            @Nullable SnapshotDirectory directory,
            String service,
            TimeSource time,
            ScheduledExecutorService scheduler,
            Executor disk) {
        this.directory = directory;
        this.service = service;
        this.time = time;
        this.scheduler = scheduler;
        this.disk = disk;
        this.writtenNanos = time.nanoTime() - WRITE_INTERVAL.toNanos();
    }

    /**
     * Reads the file in the background.
     *
     * @param onLateFailure receives the lookup failure if the lookup failed while the file was being read
     */
    public void read(Consumer<RegistryException> onLateFailure) {
        SnapshotDirectory from = directory;
        if (from == null) {
            return;
        }
        synchronized (this) {
            reading = true;
        }
        try {
            disk.execute(() -> onReadResult(from.read(service).orElse(null), onLateFailure));
        } catch (RejectedExecutionException e) {
            LOG.debug("Not reading {} from disk because the executor is shut down.", service, e);
            onReadResult(null, onLateFailure);
        }
    }

    private void onReadResult(@Nullable StoredView found, Consumer<RegistryException> onLateFailure) {
        RegistryException earlier;
        synchronized (this) {
            reading = false;
            stored = found;
            earlier = failure;
        }
        if (earlier != null) {
            onLateFailure.accept(earlier);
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
        StoredView taken = stored;
        stored = null;
        return taken;
    }

    /** Schedules a write of {@code view}, unless the same view was written recently. */
    public void save(ServiceView view) {
        if (directory == null) {
            return;
        }
        long delay;
        synchronized (this) {
            long since = time.nanoTime() - writtenNanos;
            if (waiting == null
                    && isSame(view, written)
                    && since < directory.renewal().toNanos()) {
                return;
            }
            waiting = view;
            if (scheduled) {
                return;
            }
            scheduled = true;
            delay = Math.max(0, WRITE_INTERVAL.toNanos() - since);
        }
        try {
            if (delay == 0) {
                submit();
            } else {
                scheduler.schedule(this::submit, delay, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Not writing {} to disk because the scheduler is shut down.", service, e);
        }
    }

    /** Starts any scheduled write immediately. */
    public void flush() {
        if (directory != null) {
            submit();
        }
    }

    private static boolean isSame(ServiceView view, @Nullable ServiceView other) {
        return other != null && !view.supersedes(other) && !other.supersedes(view) && !view.differsFrom(other);
    }

    private void submit() {
        try {
            disk.execute(this::write);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            LOG.debug("Not writing {} to disk: no thread is available, or the executor is shut down.", service, e);
            synchronized (this) {
                scheduled = false;
            }
        }
    }

    private void write() {
        ServiceView view;
        synchronized (this) {
            view = waiting;
            scheduled = false;
            if (view == null || directory == null) {
                return;
            }
            waiting = null;
            written = view;
            writtenNanos = time.nanoTime();
        }
        if (!directory.write(view)) {
            synchronized (this) {
                written = null;
            }
        }
    }
}
