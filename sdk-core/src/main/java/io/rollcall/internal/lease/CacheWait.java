package io.rollcall.internal.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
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
    private static final Logger LOG = LoggerFactory.getLogger(CacheWait.class);

    private final LeaseContext context;
    private final CompletableFuture<Void> firstCheck = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable ServiceInstance instance;

    /** Null until an instance is UP or a probe arrives. */
    @GuardedBy("this")
    private @Nullable Long endNanos;

    @GuardedBy("this")
    private long nextCheckNanos;

    @GuardedBy("this")
    private boolean needsCheck = true;

    CacheWait(LeaseContext context) {
        this.context = context;
        if (!context.backend().cachesLists()) {
            end();
        }
    }

    /** Records that the registry has acknowledged {@code upInstance} as UP. */
    synchronized void onUp(ServiceInstance upInstance) {
        boolean isFirst = instance == null;
        instance = upInstance;
        if (isFirst && !hasEnded()) {
            endNanos = now() + MAX_WAIT.toNanos();
            startCheck(upInstance);
        }
    }

    /**
     * Returns whether a readiness probe that would otherwise succeed must fail. This method can block briefly.
     *
     * @param isFutile returns whether to end the wait
     */
    boolean isHidden(BooleanSupplier isFutile) {
        if (!isFutile.getAsBoolean()) {
            RegistrationWaits.awaitDone(firstCheck, FIRST_CHECK_TIMEOUT);
        }
        if (isFutile.getAsBoolean()) {
            end();
        }
        synchronized (this) {
            if (endNanos == null) {
                endNanos = now() + MAX_REGISTRATION_WAIT.toNanos();
            }
            if (hasEnded()) {
                firstCheck.complete(null);
                return false;
            }
            if (instance != null && needsCheck && now() - nextCheckNanos >= 0) {
                startCheck(instance);
            }
            return true;
        }
    }

    private synchronized void end() {
        endNanos = now();
        firstCheck.complete(null);
    }

    @GuardedBy("this")
    private boolean hasEnded() {
        return endNanos != null && now() - endNanos >= 0;
    }

    @GuardedBy("this")
    private void startCheck(ServiceInstance checkedInstance) {
        needsCheck = false;
        nextCheckNanos = now() + MIN_CHECK_INTERVAL.toNanos();
        try {
            context.runtime().io().execute(() -> onChecked(context.backend().isServed(checkedInstance)));
        } catch (RejectedExecutionException e) { // Rollcall is closing.
            end();
        }
    }

    private synchronized void onChecked(boolean isServed) {
        boolean isFirst = !firstCheck.isDone();
        needsCheck = !isServed;
        if (isServed && isFirst) {
            end();
        } else if (isServed && endNanos != null) {
            endNanos = now()
                    + Math.min(endNanos - now(), context.backend().drainDelay().toNanos());
        } else if (isFirst) {
            context.runtime()
                    .log()
                    .execute(() -> LOG.info(
                            "The readiness probe waits until the registry's cache shows this instance, for at most {} s.",
                            MAX_WAIT.toSeconds()));
        }
        firstCheck.complete(null);
    }

    private long now() {
        return context.time().nanoTime();
    }
}
