package io.rollcall.internal.registry.http;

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
 * <p><b>Concurrency.</b> This class is thread-safe, and its monitor guards the timer.
 */
final class StreamReadTimeout implements AutoCloseable {
    private static final int CHECKS_PER_TIMEOUT = 4;

    private final Duration limit;
    private final Timer timer = new Timer();
    private volatile boolean heard;
    private volatile boolean exceeded;
    private @Nullable Call call;
    private int idleChecks;

    StreamReadTimeout(Duration limit) {
        this.limit = limit;
        timer.timeout(limit.toNanos() / CHECKS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
    }

    /** Monitors {@code limited} until this object is closed. */
    synchronized void start(Call limited) {
        call = limited;
        timer.enter();
    }

    void recordActivity() {
        if (!heard) {
            heard = true;
        }
    }

    /**
     * Returns a timeout exception if this timeout cancelled the call. Returns {@code cause} if the call failed for
     * another reason.
     */
    IOException reason(IOException cause) {
        if (!exceeded) {
            return cause;
        }
        IOException silence = new SocketTimeoutException("nothing was received for " + DurationFormat.of(limit));
        silence.initCause(cause);
        return silence;
    }

    @Override
    public synchronized void close() {
        call = null;
        timer.exit();
    }

    private synchronized void check() {
        idleChecks = heard ? 0 : idleChecks + 1;
        heard = false;
        timer.exit();
        if (call != null && idleChecks < CHECKS_PER_TIMEOUT) {
            timer.enter();
        } else if (call != null) {
            exceeded = true;
            call.cancel();
        }
    }

    /** A timer that fires on okio's shared watchdog thread. */
    private final class Timer extends AsyncTimeout {
        @Override
        protected void timedOut() {
            check();
        }
    }
}
