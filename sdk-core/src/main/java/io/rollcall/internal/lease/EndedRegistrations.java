package io.rollcall.internal.lease;

import static io.rollcall.internal.lease.LeaseContext.LOG_FAILURE;
import static io.rollcall.registry.support.RegistryFailures.describeInstance;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.loadbalancer.internal.concurrent.ScheduledTask;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up after registrations that have ended. If closing gave up on the registry, this class keeps trying to
 * deregister the instance. Waiting for an expiry is not enough, because an entry may live as long as a session or a
 * lease that the process still uses. During an outage, all removals together cost one attempt per heartbeat interval.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. One I/O thread at a time takes registrations from the queue.
 */
final class EndedRegistrations {
    private static final Logger LOG = LoggerFactory.getLogger(EndedRegistrations.class);

    private final LeaseContext context;
    private final Predicate<ServiceInstance> isIdInUse;
    private final Queue<LeaseLoop> pendingLoops = new ConcurrentLinkedQueue<>();
    /** The timer of the round that is scheduled or running, or null. */
    @GuardedBy("this")
    private @Nullable ScheduledTask timer;

    @GuardedBy("this")
    private boolean closed;

    /** @param isIdInUse whether this process has registered the id of an instance again */
    EndedRegistrations(LeaseContext context, Predicate<ServiceInstance> isIdInUse) {
        this.context = context;
        this.isIdInUse = isIdInUse;
    }

    /** Takes over a registration that has ended. Does not block. */
    void add(LeaseLoop loop) {
        if (loop.needsLateRemoval() || loop.isSending()) {
            pendingLoops.add(loop);
            scheduleRound();
        } else {
            context.backend().release(loop.instance());
        }
    }

    private void scheduleRound() {
        LeaseLoop firstLoop = pendingLoops.peek();
        if (firstLoop == null) {
            return;
        }
        Lease lease = Objects.requireNonNullElse(firstLoop.lease(), LeaseRequest.PLACEHOLDER_LEASE);
        synchronized (this) {
            if (timer == null && !closed) {
                Duration delay = Duration.ofNanos(context.timing().heartbeatDelayNanos(lease));
                timer = Tasks.scheduleWithRetry(context.runtime().scheduler(), delay, this::startRound);
            }
        }
    }

    private void startRound() {
        context.runtime().io().execute(() -> Tasks.runSafely(this::runRound, LOG_FAILURE));
    }

    private void runRound() {
        try {
            for (int remaining = pendingLoops.size(); remaining > 0; remaining--) {
                LeaseLoop loop = pendingLoops.element();
                pendingLoops.add(loop); // Move the loop to the end now, so that an error cannot lose it.
                pendingLoops.remove();
                ServiceInstance instance = loop.instance();
                if (!loop.isSending() && !isIdInUse.test(instance)) {
                    if (loop.needsLateRemoval() && !tryDeregister(instance)) {
                        return;
                    }
                    pendingLoops.remove(loop);
                    context.backend().release(instance);
                }
            }
        } finally {
            endRound();
        }
    }

    private void endRound() {
        synchronized (this) {
            timer = null;
        }
        scheduleRound();
    }

    /** Deregisters the instance. Returns false if the request should be retried. */
    private boolean tryDeregister(ServiceInstance instance) {
        try {
            context.backend().deregister(instance);
            return true;
        } catch (RegistryException e) {
            LOG.debug("Failed to deregister {}", describeInstance(instance), e);
            return !e.kind().isTransient();
        }
    }

    synchronized void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
