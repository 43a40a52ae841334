package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RejectedRequestException.Holder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * An instance and the deadline at which its lease expires.
 *
 * <p><b>Concurrency.</b> Heartbeats and expiry update the volatile deadline with compare-and-set. Expiry sets the
 * deadline permanently to {@link #ENDED}. A concurrent heartbeat therefore either renews the lease first or sees that
 * the lease has expired. The instance changes only under its service's lock.
 */
final class Lease {
    private static final long ENDED = Long.MIN_VALUE;
    private static final AtomicLongFieldUpdater<Lease> DEADLINE =
            AtomicLongFieldUpdater.newUpdater(Lease.class, "deadline");

    private final InstanceSize size;
    private final LeaseTerms terms;
    private final long registeredNanos;
    private final boolean isHeld;
    private volatile RegisteredInstance instance;
    private volatile long deadline;
    private volatile boolean isRestored;
    /** The time when the instance last contacted this registry directly, or {@link #ENDED} if it never has. */
    private volatile long lastContactNanos;

    /**
     * Creates a lease that starts at {@code now}.
     *
     * @param registeredNanos the time when this generation of the instance first registered
     * @param origin who registered the instance
     * @param previousLease the previous lease of the same generation, or null
     */
    Lease(
            RegisteredInstance instance,
            InstanceSize size,
            LeaseTime time,
            long registeredNanos,
            long now,
            Origin origin,
            @Nullable Lease previousLease) {
        this.instance = instance;
        this.size = size;
        this.isHeld = origin == Origin.HELD;
        this.isRestored = origin == Origin.RESTORED;
        this.terms = isHeld ? LeaseTerms.UNLIMITED : time.terms(instance);
        this.registeredNanos = registeredNanos;
        long previousContactNanos = previousLease == null ? ENDED : previousLease.lastContactNanos;
        this.lastContactNanos = origin == Origin.CLIENT ? now : previousContactNanos;
        this.deadline = now + terms.ttl();
    }

    /**
     * Returns whether the instance was added by the process that runs the registry. Such an instance needs no
     * heartbeats and never expires.
     */
    boolean isHeld() {
        return isHeld;
    }

    /** Returns whether the instance contacted this registry directly, not through a relay, within the last TTL. */
    boolean hasRecentDirectContact(LeaseTime time) {
        return lastContactNanos != ENDED && time.isWithin(1, lastContactNanos, time.now());
    }

    void recordContact(LeaseTime time) {
        lastContactNanos = time.now();
    }

    RegisteredInstance instance() {
        return instance;
    }

    void setInstance(RegisteredInstance instance) {
        this.instance = instance;
    }

    InstanceSize size() {
        return size;
    }

    /** Returns the state of the lease. The result is empty if the lease has ended or the instance needs no lease. */
    Optional<LeaseInfo> info(LeaseTime time, long now) {
        long currentDeadline = deadline;
        if (currentDeadline == ENDED || isHeld) {
            return Optional.empty();
        }
        long idleNanos = Math.max(0, now - (currentDeadline - terms.ttl()));
        long remainingNanos = Math.max(0, time.effectiveDeadline(currentDeadline, terms) - now);
        return Optional.of(new LeaseInfo(instance.id(), idleNanos / 1_000_000, remainingNanos / 1_000_000, isRestored));
    }

    /** Returns the time since the last renewal. The result is meaningless after the lease has ended. */
    long silentNanos(long now) {
        return now - (deadline - terms.ttl());
    }

    /** Returns whether the lease was restored after a restart, and has not been renewed since. */
    boolean isRestored() {
        return isRestored;
    }

    long registeredNanos() {
        return registeredNanos;
    }

    /** Returns the earliest time at which the instance can be removed, including its grace period. */
    long removalTime(LeaseTime time) {
        return time.effectiveDeadline(deadline, terms) + terms.grace();
    }

    /** Returns whether the instance's heartbeat is late, according to the threshold that self-preservation uses. */
    boolean isLate(LeaseTime time, long now) {
        return now >= removalTime(time) - time.lateMarginNanos(terms);
    }

    /** Returns whether the lease will expire within two sweep intervals unless it is renewed. */
    boolean isAboutToExpire(LeaseTime time, long now) {
        return now + 2 * time.sweepIntervalNanos() >= removalTime(time);
    }

    boolean hasGrace() {
        return terms.grace() > 0;
    }

    /** Returns whether the deadline has passed, even if the instance is still listed. */
    boolean isOverdue(LeaseTime time, long now) {
        return !time.isPaused(now) && now >= time.effectiveDeadline(deadline, terms);
    }

    /**
     * Returns the generation, age and remaining time of this lease. The registry includes these values when it rejects
     * an older generation of the instance.
     */
    Holder holder(LeaseTime time) {
        long now = time.now();
        long remainingNanos = Math.max(0, time.effectiveDeadline(deadline, terms) - now);
        return new Holder(
                instance.generation(), Duration.ofNanos(now - registeredNanos), Duration.ofNanos(remainingNanos));
    }

    /** Extends the deadline to one TTL from now. Returns false if the lease has ended or expired. */
    boolean renew(LeaseTime time) {
        return renew(time, false);
    }

    /** @param preserved whether to renew the lease even if it is overdue */
    boolean renew(LeaseTime time, boolean preserved) {
        long now = time.now();
        while (true) {
            long currentDeadline = deadline;
            if (currentDeadline == ENDED || !preserved && isExpired(currentDeadline, time, now)) {
                return false;
            }
            if (DEADLINE.compareAndSet(this, currentDeadline, Math.max(currentDeadline, now + terms.ttl()))) {
                isRestored = false;
                return true;
            }
        }
    }

    /** Ends the lease if it has expired, and returns whether it did so. */
    boolean endIfExpired(LeaseTime time, long now) {
        long currentDeadline = deadline;
        return isExpired(currentDeadline, time, now) && DEADLINE.compareAndSet(this, currentDeadline, ENDED);
    }

    /** Returns whether both the lease and its grace period have elapsed. */
    private boolean isExpired(long currentDeadline, LeaseTime time, long now) {
        return !time.isPaused(now) && now >= time.effectiveDeadline(currentDeadline, terms) + terms.grace();
    }

    void end() {
        deadline = ENDED;
    }
}
