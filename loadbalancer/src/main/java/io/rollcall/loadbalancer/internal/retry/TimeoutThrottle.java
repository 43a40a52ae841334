package io.rollcall.loadbalancer.internal.retry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects that several instances of a service are timing out. A server usually keeps working on a request that has
 * timed out, so sending that request again would prolong an overload.
 *
 * <p>This is gRPC's retry throttling (gRFC A6) with 10 tokens and a token ratio of 0.05. A timeout takes a token, and
 * retries need more than half of the tokens. There are four departures:
 *
 * <ul>
 *   <li>Consecutive timeouts of one instance count once, so that all calls can leave an instance that hangs.
 *   <li>A call's second or later timeout takes an extra token, because it shows that retrying does not help. Each
 *       caller has its own tokens, so many quiet callers would otherwise overload a small service.
 *   <li>A call that succeeds after timeouts earns a token for each of them, and gets its extra tokens back, because the
 *       service has capacity to spare.
 *   <li>The bucket is refilled if no token was taken for a minute. A quiet caller would need hours to earn its tokens.
 * </ul>
 *
 * <p><em>Concurrency:</em> this class is thread-safe. A successful call takes no lock while the bucket is full.
 */
public final class TimeoutThrottle {
    /** The value of a token. A successful call earns 1. */
    private static final int TOKEN = 20;

    private static final int MAX_BALANCE = 10 * TOKEN;
    private static final long REFILL_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    private final TimeSource time;
    private volatile int balance = MAX_BALANCE;
    private volatile boolean hasSuccessSinceSlowError;

    @GuardedBy("this")
    private @Nullable String lastInstanceId;

    @GuardedBy("this")
    private long lastChargeNanos;

    public TimeoutThrottle(TimeSource time) {
        this.time = time;
    }

    /** Returns whether a hedge, or a retry after a timeout, may be sent. */
    public synchronized boolean allowsRetry() {
        refillIfDue();
        return balance > MAX_BALANCE / 2;
    }

    /**
     * Records an attempt that timed out.
     *
     * @param previousTimeouts how many earlier attempts of the same call have timed out
     */
    public synchronized void recordTimeout(String instanceId, int previousTimeouts) {
        refillIfDue();
        int tokens = (instanceId.equals(lastInstanceId) ? 0 : 1) + (previousTimeouts > 0 ? 1 : 0);
        if (tokens > 0) {
            lastInstanceId = instanceId;
            lastChargeNanos = time.nanoTime();
            changeBalance(-tokens * TOKEN);
        }
    }

    /**
     * Records a slow error response, which may report a timeout of a proxy or of a dependency. The error counts as a
     * timeout unless an attempt has succeeded since the previous slow error. A service that is always slow therefore
     * keeps its retries for scattered errors.
     */
    public synchronized void recordSlowError(String instanceId, int previousTimeouts) {
        if (!hasSuccessSinceSlowError) {
            recordTimeout(instanceId, previousTimeouts);
        }
        hasSuccessSinceSlowError = false;
    }

    /**
     * Records a successful attempt.
     *
     * @param previousTimeouts how many earlier attempts of the same call have timed out
     */
    public void recordSuccess(int previousTimeouts) {
        if (!hasSuccessSinceSlowError) { // Writing only after a change avoids contention.
            hasSuccessSinceSlowError = true;
        }
        if (balance < MAX_BALANCE) {
            int extraTokens = Math.max(0, previousTimeouts - 1);
            changeBalance(1 + (previousTimeouts + extraTokens) * TOKEN);
        }
    }

    @GuardedBy("this")
    private void refillIfDue() {
        if (time.nanoTime() - lastChargeNanos >= REFILL_DELAY_NANOS) {
            balance = MAX_BALANCE;
        }
    }

    private synchronized void changeBalance(int amount) {
        balance = Math.max(0, Math.min(MAX_BALANCE, balance + amount));
    }
}
