package io.rollcall.mock.internal.store;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.LeasedInstance;
import io.rollcall.mock.instance.RefusedException;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All registered instances, in memory. Threadsafe.
 *
 * <p>An instance is gone one ttl after its last heartbeat: a reader never sees it later than that, and {@link #sweep()}
 * removes it and notifies the listener even if nothing is read.
 *
 * <p><b>Concurrency.</b> Writers of one service take that service's lock; writers of different services share only the
 * atomic add that numbers a change ({@link Revisions}). A heartbeat that changes nothing takes no lock. Readers take
 * none unless the service has changed since the last read or an instance may have expired.
 */
public final class InstanceStore extends InstanceQueries {
    /** Stands for all generations. */
    public static final long ANY_GENERATION = -1;

    private final AtomicInteger departed = new AtomicInteger();
    private final AtomicInteger changed = new AtomicInteger();
    private final RegistryClock clock;
    private final ChangeListener listener;
    private final DrainOrders drains = new DrainOrders(this);

    /**
     * An empty store.
     *
     * @param clock measures leases and stamps registrations
     * @param leases how long a lease lasts
     * @param limits how much it takes
     * @param listener notified of each change
     */
    public InstanceStore(RegistryClock clock, LeaseConfig leases, StoreLimits limits, ChangeListener listener) {
        super(new LeaseTime(clock, leases), leases, limits, listener);
        this.clock = clock;
        this.listener = listener;
    }

    /**
     * Registers an instance, or replaces the one of its id at once. A registration that changes nothing renews the
     * lease, without a new revision.
     *
     * @return the registered instance
     * @throws RefusedException if a newer generation is registered, or there is no room
     */
    public RegisteredInstance register(RegistrationRequest request) {
        return register(request, Origin.CLIENT);
    }

    /** The same, with who vouches for the instance. */
    public RegisteredInstance register(RegistrationRequest request, Origin origin) {
        InstanceSize size = InstanceSize.of(request.instance());
        return adding(request.instance().serviceName(), entry -> registerIn(entry, request, size, origin));
    }

    /**
     * Replaces the instances of a service that have no lease, since this process vouches for them. An instance with a
     * lease stays, unless one of a higher generation is among them.
     *
     * @param instances null while they are not known yet
     * @throws RefusedException if there is no room for all; then some are listed
     */
    public void hold(String service, @Nullable Collection<RegisteredInstance> instances) {
        if (instances == null) {
            awaited.add(service);
            return;
        }
        boolean isAnswer = awaited.contains(service);
        if (isAnswer || !instances.isEmpty() || entries.containsKey(service)) {
            adding(service, entry -> {
                replaceHeld(entry, instances, isAnswer);
                return awaited.remove(service);
            });
        }
    }

    /** @param isNews whether it is a change even if the instances are the same */
    private void replaceHeld(ServiceEntry entry, Collection<RegisteredInstance> instances, boolean isNews) {
        Map<String, RegisteredInstance> wanted = new LinkedHashMap<>();
        instances.forEach(instance -> wanted.put(instance.id(), instance));
        List<Lease> ended = entry.leases().stream()
                .filter(lease ->
                        lease.isHeld() && !wanted.containsKey(lease.instance().id()))
                .toList();
        ended.forEach(lease -> remove(entry, lease, Departure.Reason.DEREGISTERED));
        boolean changed = isNews || !ended.isEmpty();
        try {
            for (RegisteredInstance instance : wanted.values()) {
                changed |= holdIn(entry, instance);
            }
        } finally {
            if (changed) {
                revisions.publish(entry);
            }
        }
    }

    /** False if the instance is listed already, or another one with its id. */
    private boolean holdIn(ServiceEntry entry, RegisteredInstance instance) {
        Lease existing = entry.lease(instance.id());
        boolean isNew = existing == null
                || (existing.isHeld()
                        ? !instance.equals(existing.instance())
                        : instance.generation() > existing.instance().generation());
        if (isNew) {
            InstanceSize size = InstanceSize.of(instance);
            capacity.take(entry, size, existing);
            entry.put(instance, size, time, Origin.HELD);
        }
        return isNew;
    }

    /** The instances of a service that have a lease. */
    public List<LeasedInstance> leased(String service) {
        ServiceEntry entry = entry(service);
        if (entry == null) {
            return List.of();
        }
        return entry.leases().stream()
                .filter(lease -> !lease.isHeld())
                .map(lease -> new LeasedInstance(
                        lease.instance(), lease.isHeardHere(time), drains.isDrained(lease.instance())))
                .toList();
    }

    /** Instances that an operator drains. */
    public DrainOrders drains() {
        return drains;
    }

    /** Changes the entry of a service, which may be new. */
    private <T> T adding(String service, Function<ServiceEntry, T> change) {
        while (true) {
            ServiceEntry entry = entries.computeIfAbsent(
                    service,
                    name -> new ServiceEntry(
                            name,
                            new Departures(departed),
                            new RecentChanges(changed, revisions.ofUnknown()),
                            revisions.ofUnknown()));
            T result = expiry.changing(entry, () -> changeUnlessForgotten(entry, change));
            if (result != null) {
                return result;
            }
        }
    }

    /**
     * Renews a lease.
     *
     * @param status the instance's present status; null if it is unchanged
     * @param generation the sender's generation, or {@link #ANY_GENERATION}
     * @return {@link UpdateResult#UNKNOWN} also for a generation newer than the registered one: it has to register
     */
    public UpdateResult heartbeat(String service, String id, @Nullable RegisteredStatus status, long generation) {
        return heartbeat(service, id, status, generation, Origin.CLIENT);
    }

    /** The same, with who vouches for the instance. */
    public UpdateResult heartbeat(
            String service, String id, @Nullable RegisteredStatus status, long generation, Origin origin) {
        ServiceEntry entry = entries.get(service);
        if (entry == null) {
            return UpdateResult.UNKNOWN;
        }
        while (true) {
            Lease lease = entry.lease(id);
            if (lease == null) {
                return UpdateResult.UNKNOWN;
            }
            long registered = lease.instance().generation();
            if (generation != ANY_GENERATION && generation != registered) {
                return generation < registered ? UpdateResult.OLDER_GENERATION : UpdateResult.UNKNOWN;
            }
            if (lease.isHeld()) {
                return UpdateResult.UNKNOWN;
            }
            if (origin == Origin.CLIENT) {
                heardHere(entry, lease);
            }
            RegisteredStatus shown = drains.status(service, id, status);
            if (shown != null && shown != lease.instance().status()) {
                return changeStatus(service, id, status, generation, origin);
            }
            if (lease.renew(time, expiry.isSuspended(entry))) {
                if (Expiry.isForgiven(entry, lease)) {
                    expiry.updateSuspects(entry);
                }
                return UpdateResult.DONE;
            }
            if (entry.lease(id) == lease) {
                return UpdateResult.UNKNOWN;
            }
            // The lease was replaced meanwhile: renew its successor.
        }
    }

    /** An instance that comes here from another relay is news to this one, though no list changes. */
    private void heardHere(ServiceEntry entry, Lease lease) {
        boolean isNews = !lease.isHeardHere(time);
        lease.heard(time);
        if (isNews) {
            listener.changed(entry.name());
        }
    }

    /**
     * Replaces an instance by one that is computed from it, and renews its lease. Nothing else changes it meanwhile.
     *
     * @param change returns an instance of the same service and id
     * @throws RefusedException if there is no room for the new one
     */
    public UpdateResult update(String service, String id, UnaryOperator<RegisteredInstance> change) {
        return changing(service, id, (entry, lease) -> {
            RegisteredInstance changed = change.apply(lease.instance());
            registerIn(entry, RegistrationRequest.again(changed), InstanceSize.of(changed), Origin.CLIENT);
            return UpdateResult.DONE;
        });
    }

    /**
     * Removes an instance.
     *
     * @param generation the sender's generation, or {@link #ANY_GENERATION}
     */
    public UpdateResult deregister(String service, String id, long generation) {
        return deregister(service, id, generation, Origin.CLIENT);
    }

    /** The same, with who says so: a relay removes no instance that sends its heartbeats here. */
    public UpdateResult deregister(String service, String id, long generation, Origin origin) {
        return changing(service, id, (entry, lease) -> {
            if (generation != ANY_GENERATION && generation < lease.instance().generation()) {
                return UpdateResult.OLDER_GENERATION;
            }
            if (lease.isHeld() && origin != Origin.HELD) {
                return UpdateResult.UNKNOWN;
            }
            if (origin == Origin.RELAY && lease.isHeardHere(time)) {
                return UpdateResult.DONE;
            }
            boolean drained = lease.instance().status() == RegisteredStatus.DRAINING;
            remove(entry, lease, drained ? Departure.Reason.DRAINED : Departure.Reason.DEREGISTERED);
            revisions.publish(entry);
            return UpdateResult.DONE;
        });
    }

    /**
     * Ends the lease of an instance as if it had not been renewed in time.
     *
     * @return false if it is not registered
     */
    public boolean expire(String service, String id) {
        UpdateResult result = changing(service, id, (entry, lease) -> {
            expiry.count(1);
            remove(entry, lease, Departure.Reason.ENDED);
            revisions.publish(entry);
            return UpdateResult.DONE;
        });
        return result == UpdateResult.DONE;
    }

    /** Under the entry's lock. */
    private void remove(ServiceEntry entry, Lease lease, Departure.Reason reason) {
        entry.remove(lease, reason, time.now());
        capacity.returnInstances(1, lease.size().memory());
    }

    /**
     * Removes the expired leases, unless too many would expire (see {@link Preservation}). To be called once per sweep
     * period; a call that is far too late extends every lease to one ttl from now.
     */
    public void sweep() {
        expiry.sweep(entries.values());
    }

    private <T> @Nullable T changeUnlessForgotten(ServiceEntry entry, Function<ServiceEntry, T> change) {
        // Only an empty entry can be forgotten, and it cannot become empty while its lock is held.
        if (entry.isEmpty() && !revisions.revive(entry)) {
            return null;
        }
        try {
            return change.apply(entry);
        } finally {
            if (entry.isEmpty()) {
                revisions.abandon(entry);
            }
        }
    }

    private RegisteredInstance registerIn(
            ServiceEntry entry, RegistrationRequest request, InstanceSize size, Origin origin) {
        RegisteredInstance requested = drains.instance(request.instance());
        Lease existing = entry.lease(requested.id());
        if (existing != null
                && requested.generation() < existing.instance().generation()
                && !existing.isOverdue(time, time.now())) {
            throw RefusedException.olderGeneration(requested.generation(), existing.holder(time));
        }
        RegisteredInstance instance =
                request.timed() ? requested : requested.withTimestamp(timestamp(requested, existing));
        if (existing != null
                && !existing.isHeld()
                && origin != Origin.HELD
                && instance.equals(existing.instance())
                && existing.renew(time)) {
            if (origin == Origin.CLIENT) {
                existing.heard(time);
            }
            if (Expiry.isForgiven(entry, existing)) {
                expiry.publishSuspects(entry);
            }
            return existing.instance();
        }
        capacity.take(entry, size, existing);
        entry.put(instance, size, time, origin);
        if (existing != null && Expiry.isForgiven(entry, existing)) {
            entry.updateSuspects(time, expiry.isSuspended(entry));
        }
        revisions.publish(entry);
        return instance;
    }

    /** One generation has one registration time, however often it registers again. */
    private long timestamp(RegisteredInstance requested, @Nullable Lease existing) {
        boolean sameGeneration = existing != null && existing.instance().generation() == requested.generation();
        return existing != null && sameGeneration ? existing.instance().timestamp() : clock.millis();
    }

    /** An operator may have drained the instance, or ended that, since the request arrived. */
    private UpdateResult changeStatus(
            String service, String id, @Nullable RegisteredStatus reported, long generation, Origin origin) {
        return changing(service, id, (entry, lease) -> {
            RegisteredInstance instance = lease.instance();
            if (generation != ANY_GENERATION && generation != instance.generation()) {
                return generation < instance.generation() ? UpdateResult.OLDER_GENERATION : UpdateResult.UNKNOWN;
            }
            RegisteredStatus status = drains.status(service, id, reported);
            entry.put(status == null ? instance : instance.withStatus(status), lease.size(), time, origin);
            revisions.publish(entry);
            return UpdateResult.DONE;
        });
    }

    /** Changes a live instance under its entry's lock; {@link UpdateResult#UNKNOWN} if there is none of that id. */
    private UpdateResult changing(String service, String id, BiFunction<ServiceEntry, Lease, UpdateResult> change) {
        ServiceEntry entry = entries.get(service);
        if (entry == null) {
            return UpdateResult.UNKNOWN;
        }
        return expiry.changing(entry, () -> {
            Lease lease = entry.lease(id);
            return lease == null ? UpdateResult.UNKNOWN : change.apply(entry, lease);
        });
    }
}
