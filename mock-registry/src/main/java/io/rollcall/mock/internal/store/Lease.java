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
 * the lease has expired.
 */
final class Lease {
    private static final long ENDED = Long.MIN_VALUE;
    private static final AtomicLongFieldUpdater<Lease> DEADLINE =
            AtomicLongFieldUpdater.newUpdater(Lease.class, "deadline");

    private final RegisteredInstance instance;
    private final InstanceSize size;
    private final LeaseTerms terms;
    private final long since;
    private final boolean held;
    private volatile long deadline;
    /** The time when the instance last contacted this registry directly, or {@link #ENDED} if it never has. */
    private volatile long heardHere;

    /**
     * Creates a lease that starts at {@code now}.
     *
     * @param since the time when this generation of the instance first registered
     * @param origin who registered the instance
     * @param replaced the previous lease of the same generation, or null
     */
    Lease(
            RegisteredInstance instance,
            InstanceSize size,
            LeaseTime time,
            long since,
            long now,
            Origin origin,
            @Nullable Lease replaced) {
        this.instance = instance;
        this.size = size;
        this.held = origin == Origin.HELD;
        this.terms = held ? LeaseTerms.UNLIMITED : time.terms(instance);
        this.since = since;
        long heardBefore = replaced == null ? ENDED : replaced.heardHere;
        this.heardHere = origin == Origin.CLIENT ? now : heardBefore;
        this.deadline = now + terms.ttl();
    }

    /**
     * Returns whether the instance was added by the process that runs the registry. Such an instance needs no
     * heartbeats and never expires.
     */
    boolean isHeld() {
        return held;
    }

    /** Returns whether the instance contacted this registry directly, not through a relay, within the last TTL. */
    boolean isHeardHere(LeaseTime time) {
        return heardHere != ENDED && time.isWithin(1, heardHere, time.now());
    }

    void recordContact(LeaseTime time) {
        heardHere = time.now();
    }

    RegisteredInstance instance() {
        return instance;
    }

    InstanceSize size() {
        return size;
    }

    /** Returns the state of the lease. The result is empty if the lease has ended or the instance needs no lease. */
    Optional<LeaseInfo> info(LeaseTime time, long now) {
        long current = deadline;
        if (current == ENDED || held) {
            return Optional.empty();
        }
        long silent = Math.max(0, now - (current - terms.ttl()));
        long left = Math.max(0, time.notBefore(current, terms) - now);
        return Optional.of(new LeaseInfo(instance.id(), silent / 1_000_000, left / 1_000_000));
    }

    long since() {
        return since;
    }

    /** Returns the earliest time at which the instance can be removed, including its grace period. */
    long end(LeaseTime time) {
        return time.notBefore(deadline, terms) + terms.grace();
    }

    /** Returns whether the instance's heartbeat is late, according to the threshold that self-preservation uses. */
    boolean isLate(LeaseTime time, long now) {
        return now >= end(time) - time.lateBefore(terms);
    }

    /** Returns whether the lease will expire within two sweep intervals unless it is renewed. */
    boolean isDue(LeaseTime time, long now) {
        return now + 2 * time.sweep() >= end(time);
    }

    boolean hasGrace() {
        return terms.grace() > 0;
    }

    /** Returns whether the deadline has passed, even if the instance is still listed. */
    boolean isOverdue(LeaseTime time, long now) {
        return !time.isPaused(now) && now >= time.notBefore(deadline, terms);
    }

    /**
     * Returns the generation, age and remaining time of this lease. The registry includes these values when it rejects
     * an older generation of the instance.
     */
    Holder holder(LeaseTime time) {
        long now = time.now();
        long left = Math.max(0, time.notBefore(deadline, terms) - now);
        return new Holder(instance.generation(), Duration.ofNanos(now - since), Duration.ofNanos(left));
    }

    /** Extends the deadline to one TTL from now. Returns false if the lease has ended or expired. */
    boolean renew(LeaseTime time) {
        return renew(time, false);
    }

    /** @param preserved whether to renew the lease even if it is overdue */
    boolean renew(LeaseTime time, boolean preserved) {
        long now = time.now();
        while (true) {
            long current = deadline;
            if (current == ENDED || !preserved && isExpired(current, time, now)) {
                return false;
            }
            if (DEADLINE.compareAndSet(this, current, Math.max(current, now + terms.ttl()))) {
                return true;
            }
        }
    }

    /** Ends the lease if it has expired, and returns whether it did so. */
    boolean endIfExpired(LeaseTime time, long now) {
        long current = deadline;
        return isExpired(current, time, now) && DEADLINE.compareAndSet(this, current, ENDED);
    }

    /** Returns whether both the lease and its grace period have elapsed. */
    private boolean isExpired(long current, LeaseTime time, long now) {
        return !time.isPaused(now) && now >= time.notBefore(current, terms) + terms.grace();
    }

    void end() {
        deadline = ENDED;
    }
}
