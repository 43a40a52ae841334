package io.rollcall.internal.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.security.CredentialsException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new process unready while every registry denies both its registrations and its reads. A rollout with wrong
 * credentials then stops, instead of replacing the working instances.
 *
 * <p>Any other result ends the lockout permanently, including an outage, so a process that has been ready is never
 * affected. A process that could register but does not is not affected either. If no registry accepts registrations, as
 * with Kubernetes, only a process that prefetches a service or names its own is affected, because any other lookup may
 * be optional. Only a readiness probe causes a request.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. At most one check runs at a time, outside the monitor.
 */
public final class LockOut {
    /** A probe waits this long for a check, which is within the default timeout of Kubernetes. */
    private static final Duration PROBE_WAIT = Duration.ofMillis(800);
    /** A registry that takes longer to answer the first registration, or a read, counts as unavailable. */
    private static final Duration MAX_RESPONSE_WAIT = Duration.ofSeconds(4);

    private static final Logger LOG = LoggerFactory.getLogger(LockOut.class);

    private final ProcessRegistrations process;
    private final List<RegistryBackend> readRegistries;
    private final boolean hasPinnedServices;
    private final Supplier<Set<String>> watchedServices;
    private final Executor executor;
    private final AtomicBoolean hasLogged = new AtomicBoolean();
    private volatile boolean hasEnded;

    @GuardedBy("this")
    private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);

    /**
     * Creates the lockout.
     *
     * @param hasPinnedServices whether the process prefetches a service or names its own
     * @param executor runs a check and its current read, which both block
     */
    public LockOut(
            ProcessRegistrations process,
            List<RegistryBackend> readRegistries,
            boolean hasPinnedServices,
            Supplier<Set<String>> watchedServices,
            Executor executor) {
        this.process = process;
        this.readRegistries = readRegistries;
        this.hasPinnedServices = hasPinnedServices;
        this.watchedServices = watchedServices;
        this.executor = executor;
    }

    /**
     * Returns whether a readiness probe must fail. Call this method only if the probe would otherwise succeed. It can
     * block briefly.
     */
    public boolean isActive() {
        if (hasEnded) {
            return false;
        }
        List<LeaseLoop> loops = process.leaseLoops();
        Set<String> services = new LinkedHashSet<>(watchedServices.get());
        loops.forEach(loop -> services.add(loop.instance().service()));
        boolean hasNothingToCheck = process.supportsRegistration() ? loops.isEmpty() : !hasPinnedServices;
        if (hasNothingToCheck
                || loops.stream().anyMatch(loop -> loop.whenFirstResult().isDone() && !isDenial(loop.lastError()))) {
            hasEnded = true;
        } else {
            Tasks.awaitDone(startCheck(loops, services), PROBE_WAIT);
        }
        return !hasEnded;
    }

    private synchronized CompletableFuture<Void> startCheck(List<LeaseLoop> loops, Set<String> services) {
        if (check.isDone()) {
            try {
                check = CompletableFuture.runAsync(() -> runCheck(loops, services), executor);
            } catch (RejectedExecutionException e) { // Rollcall is closing.
                hasEnded = true;
            }
        }
        return check;
    }

    private void runCheck(List<LeaseLoop> loops, Set<String> services) {
        if (!loops.stream().allMatch(LockOut::isRegistrationDenied)
                || !services.stream().allMatch(this::isReadDenied)) {
            hasEnded = true;
        } else if (!hasLogged.getAndSet(true)) {
            LOG.warn(
                    "The readiness probe fails, because {} denies this application's registrations and its reads of"
                            + " {}. Next: correct its credentials or permissions.",
                    readRegistries,
                    services);
        }
    }

    private static boolean isRegistrationDenied(LeaseLoop loop) {
        Tasks.awaitDone(loop.whenFirstResult(), MAX_RESPONSE_WAIT);
        return isDenial(loop.lastError());
    }

    private boolean isReadDenied(String service) {
        return readRegistries.stream().allMatch(registry -> {
            CompletableFuture<Void> read = CompletableFuture.runAsync(() -> registry.fetch(service, null), executor);
            Tasks.awaitDone(read, MAX_RESPONSE_WAIT);
            return read.isCompletedExceptionally()
                    && read.exceptionNow() instanceof RegistryException failure
                    && isDenial(failure);
        });
    }

    /** A token file that has not arrived, or a registry that cannot check credentials, says nothing about them. */
    private static boolean isDenial(@Nullable RegistryException failure) {
        return failure != null
                && failure.kind() == RegistryException.Kind.UNAUTHORIZED
                && !(failure.getCause() instanceof CredentialsException)
                && !(failure.getCause() instanceof RegistryException cause
                        && cause.kind().isTransient());
    }
}
