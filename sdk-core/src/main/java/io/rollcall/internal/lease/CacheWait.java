package io.rollcall.internal.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the readiness of a process while the cache of one registry hides it from its callers. A platform that waits
 * for readiness then keeps the old instances running until the callers know their replacement.
 *
 * <p>The wait ends one drain delay after the registry has first served the latest instance that became UP. It ends
 * immediately if the registry fails, or serves the instance at the first check and therefore has no cache. After the
 * first check, only a readiness probe causes a request, so a process without probes costs the registry nothing more.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. At most one check runs at a time, outside the monitor.
 */
final class CacheWait {
    /** Covers Eureka's cache of 30 s, and the next poll of the callers. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(40);
    /** A registry that takes longer to acknowledge an instance as UP is not waited for. */
    private static final Duration MAX_REGISTRATION_WAIT = Duration.ofSeconds(4);
    /** A probe waits this long for the first check, so that it need not fail with a registry that has no cache. */
    private static final Duration FIRST_CHECK_TIMEOUT = Duration.ofMillis(800);

    private static final Duration MIN_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final String WAIT_MESSAGE =
            "The readiness probe waits until the registry's cache shows this instance, for at most {} s.";
    private static final Logger LOG = LoggerFactory.getLogger(CacheWait.class);

    private enum Phase {
        /** No instance is UP and no probe has arrived. This is the only phase without a deadline. */
        IDLE,
        /** A probe has arrived, but no instance is UP yet. */
        REGISTERING,
        /** A request asks the registry whether it serves the instance. */
        CHECKING,
        /** The cache hides the instance, so a later probe checks again. */
        HIDDEN,
        /** The registry serves the instance, and the callers need time to see it. */
        SERVED,
        ENDED
    }

    private final LeaseContext context;
    private final CompletableFuture<Void> firstCheck = new CompletableFuture<>();

    @GuardedBy("this")
    private Phase phase = Phase.IDLE;

    @GuardedBy("this")
    private @Nullable ServiceInstance latestInstance;

    @GuardedBy("this")
    private long deadlineNanos;

    @GuardedBy("this")
    private long nextCheckNanos;

    CacheWait(LeaseContext context) {
        this.context = context;
        if (!context.backend().cachesLists()) {
            end();
        }
    }

    /** Records that the registry has acknowledged {@code instance} as UP. */
    synchronized void onUp(ServiceInstance instance) {
        latestInstance = instance;
        endIfOverdue();
        if (phase == Phase.IDLE || phase == Phase.REGISTERING) {
            deadlineNanos = now() + MAX_WAIT.toNanos();
            startCheck(instance);
        }
    }

    /**
     * Handles a readiness probe that would otherwise succeed, and returns whether it must fail. The probe may wait
     * briefly for the first check, and may start another check.
     *
     * @param isFutile returns whether to end the wait
     */
    boolean holdBackProbe(BooleanSupplier isFutile) {
        if (!isFutile.getAsBoolean()) {
            Tasks.awaitDone(firstCheck, FIRST_CHECK_TIMEOUT);
        }
        if (isFutile.getAsBoolean()) {
            end();
        }
        synchronized (this) {
            endIfOverdue();
            if (phase == Phase.IDLE) {
                phase = Phase.REGISTERING;
                deadlineNanos = now() + MAX_REGISTRATION_WAIT.toNanos();
            } else if (phase == Phase.HIDDEN && now() - nextCheckNanos >= 0) {
                startCheck(Objects.requireNonNull(latestInstance));
            }
            return phase != Phase.ENDED;
        }
    }

    @GuardedBy("this")
    private void endIfOverdue() {
        if (phase != Phase.IDLE && now() - deadlineNanos >= 0) {
            end();
        }
    }

    private synchronized void end() {
        phase = Phase.ENDED;
        firstCheck.complete(null);
    }

    @GuardedBy("this")
    private void startCheck(ServiceInstance instance) {
        phase = Phase.CHECKING;
        nextCheckNanos = now() + MIN_CHECK_INTERVAL.toNanos();
        try {
            context.runtime().io().execute(() -> onChecked(context.backend().isServed(instance)));
        } catch (RejectedExecutionException e) { // Rollcall is closing.
            end();
        }
    }

    private synchronized void onChecked(boolean isServed) {
        boolean isFirst = firstCheck.complete(null);
        if (phase == Phase.ENDED || (isServed && isFirst)) {
            end();
        } else if (isServed) {
            phase = Phase.SERVED;
            long drainDelayNanos = context.backend().drainDelay().toNanos();
            deadlineNanos = now() + Math.min(deadlineNanos - now(), drainDelayNanos);
        } else {
            phase = Phase.HIDDEN;
            if (isFirst) {
                context.runtime().log().execute(() -> LOG.info(WAIT_MESSAGE, MAX_WAIT.toSeconds()));
            }
        }
    }

    private long now() {
        return context.time().nanoTime();
    }
}
