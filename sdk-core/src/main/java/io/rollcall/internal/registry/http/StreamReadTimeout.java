package io.rollcall.internal.registry.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okio.AsyncTimeout;
import org.jspecify.annotations.Nullable;

/**
 * Cancels a call that has received no data for too long. OkHttp's read timeout would restart a timer on every read,
 * under a process-wide lock. This class instead uses one timer that checks the call four times per timeout period. The
 * call may therefore be cancelled up to 25% late.
 *
 * <p><b>Concurrency.</b> This class is thread-safe.
 */
final class StreamReadTimeout implements AutoCloseable {
    private static final int CHECKS_PER_TIMEOUT = 4;

    private final Duration idleTimeout;

    @GuardedBy("this")
    private final Timer timer = new Timer();

    private volatile boolean dataReceived;
    private volatile boolean expired;

    @GuardedBy("this")
    private @Nullable Call call;

    @GuardedBy("this")
    private int idleChecks;

    StreamReadTimeout(Duration idleTimeout) {
        this.idleTimeout = idleTimeout;
        timer.timeout(idleTimeout.toNanos() / CHECKS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
    }

    /** Monitors {@code call} until this object is closed. */
    synchronized void start(Call call) {
        this.call = call;
        timer.enter();
    }

    void recordActivity() {
        if (!dataReceived) {
            dataReceived = true;
        }
    }

    /**
     * Returns a timeout exception if this timeout cancelled the call. Returns {@code cause} if the call failed for
     * another reason.
     */
    IOException translateFailure(IOException cause) {
        if (!expired) {
            return cause;
        }
        IOException timeout = new SocketTimeoutException("nothing was received for " + DurationFormat.of(idleTimeout));
        timeout.initCause(cause);
        return timeout;
    }

    @Override
    public synchronized void close() {
        call = null;
        timer.exit();
    }

    private synchronized void checkIdle() {
        idleChecks = dataReceived ? 0 : idleChecks + 1;
        dataReceived = false;
        timer.exit();
        if (call != null && idleChecks < CHECKS_PER_TIMEOUT) {
            timer.enter();
        } else if (call != null) {
            expired = true;
            call.cancel();
        }
    }

    /** A timer that fires on okio's shared watchdog thread. */
    private final class Timer extends AsyncTimeout {
        @Override
        protected void timedOut() {
            checkIdle();
        }
    }
}
