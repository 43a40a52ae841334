package io.rollcall.internal.discovery;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.discovery.disk.StoredView;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a service in one registry: pushed, fetched, and kept in force while the registry has a problem. Each
 * change is returned to the caller, which publishes it.
 *
 * <p><em>Concurrency:</em> not threadsafe: guarded by the lock of its {@link CachedService}, except for methods
 * documented otherwise.
 */
final class RegistryView {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryView.class);
    /** A registry that returns learns of its instances one by one. */
    private static final long RETURNING_NANOS = Duration.ofMinutes(1).toNanos();

    private final String name;
    /** Its restriction notifies listeners, so views are restricted without the lock. */
    final DiscoverySource source;

    final boolean pushes;
    private final SdkRuntime runtime;
    private final DiscoveryConfig config;
    /** Runs requests to the registry. Not to be called with the lock. */
    final Executor fetches;
    /** Needs no lock. */
    final SnapshotFile stored;

    final CurrentView current;

    final RefreshSchedule schedule;
    private boolean responded;
    private boolean failed;
    private long failedNanos;
    private boolean watchFailureLogged;

    /** @param fetches runs requests, which block */
    RegistryView(
            String service,
            DiscoverySource source,
            SdkRuntime runtime,
            DiscoveryConfig config,
            Executor fetches,
            SnapshotFile stored) {
        this.name = service;
        this.source = source;
        this.pushes = source.registry().capabilities().contains(Capability.PUSH);
        this.runtime = runtime;
        this.config = config;
        this.fetches = fetches;
        this.stored = stored;
        this.current = new CurrentView(config);
        this.schedule = new RefreshSchedule(runtime, config);
    }

    /** Whether a request failed a short time ago: the registry may not know all instances. */
    boolean isOutOfReach(long nowNanos) {
        return failed && nowNanos - failedNanos < RETURNING_NANOS;
    }

    boolean hasResponded() {
        return responded;
    }

    /** Whether there is no first response to wait for. */
    boolean isSettled() {
        return responded || failed;
    }

    /**
     * Falls back to the snapshot of an earlier run until the registry responds. Returns its age, or null if there is
     * none.
     */
    @Nullable
    Duration restore() {
        StoredView last = responded ? null : stored.take();
        if (last == null) {
            return null;
        }
        LOG.warn(
                "{}: the registry does not respond; serving {} instances from a snapshot stored {} ago.",
                name,
                last.view().instances().size(),
                last.age());
        current.restore(last.view());
        return last.age();
    }

    /** Asks the registry; empty if it still has {@code known}. Blocks: not to be called with the lock. */
    Optional<ServiceView> fetch(@Nullable ServiceView known) {
        return source.registry().fetch(name, known).map(source.restriction());
    }

    /**
     * Takes over a view unless it is older than the current one.
     *
     * @param requestedNanos when the request was sent, or the watch opened, that delivered it
     * @return false if it is stale
     */
    boolean accept(ServiceView received, Source source, long requestedNanos) {
        boolean wasRetaining = !current.lost.retained().isEmpty();
        if (source == Source.PUSH) {
            schedule.pushed();
            watchFailureLogged = false;
        }
        boolean newer = current.apply(received, requestedNanos, now());
        if (!newer) {
            LOG.debug("{}: revision {} is stale and was dropped.", name, received.revision());
        }
        if (!wasRetaining && !current.lost.retained().isEmpty()) {
            LOG.warn(
                    "{}: the registry lost {} instances that were up; they are served for up to {} of the time in"
                            + " which it responds.",
                    name,
                    current.lost.retained().size(),
                    config.protection());
        }
        return responded(newer);
    }

    /**
     * The registry still has {@code known}, or knows nothing yet if that is null, and is asked again soon. Returns
     * false then, and if something newer was pushed meanwhile.
     */
    boolean confirm(@Nullable ServiceView known) {
        if (known == null) {
            schedule.failed(false);
            return false;
        }
        boolean unchanged = current.isCurrent(known);
        if (unchanged) {
            current.lost.responded(now());
        }
        return responded(unchanged);
    }

    /** The watch reports that its last view is still current. Returns false if there is none. */
    boolean confirm() {
        return current.fromRegistry() != null && confirm(current.fromRegistry());
    }

    private boolean responded(boolean updated) {
        responded = true;
        if (updated) {
            store();
        }
        schedule.succeeded(current.served().isEmpty(), !current.lost.retained().isEmpty());
        return updated;
    }

    private void store() {
        stored.take();
        ServiceView received = current.fromRegistry();
        if (received != null && current.lost.retained().isEmpty()) {
            stored.save(received);
        }
    }

    /** The source of a view that {@code source} delivered: this registry may only support polling. */
    Source actual(Source source) {
        return pushes ? source : Source.POLL;
    }

    /** A fetch failed. Returns whether the registry has not reported on the service yet. */
    boolean failed(RegistryException e) {
        failed = true;
        failedNanos = now();
        schedule.finished();
        schedule.failed(e.kind() == RegistryException.Kind.UNAUTHORIZED);
        current.lost.failed();
        LOG.debug("{} cannot be fetched; the known snapshot is served.", name, e);
        return !responded;
    }

    /**
     * The watch continues, but received invalid data.
     *
     * @param ofAny whether it may have been about any service
     */
    void watchFailed(RegistryException cause, boolean ofAny) {
        schedule.watchFailed(cause.kind().isTransient(), ofAny);
        if (!ofAny && !watchFailureLogged) {
            watchFailureLogged = true;
            LOG.warn(
                    "{} The known snapshot of {} stays in force until the registry sends valid data; changes of"
                            + " other services are still pushed.",
                    cause.getMessage(),
                    name);
        }
    }

    /** {@code instance} refused a connection. Returns whether it was unconfirmed, and is dropped. */
    boolean refused(ServiceInstance instance) {
        boolean dropped = current.lost.refused(instance);
        if (dropped) {
            LOG.info(
                    "{}: {} at {} refused a connection, and the registry has not heard from it: it is dropped until"
                            + " the registry does.",
                    name,
                    instance.id(),
                    instance.authority());
        }
        return dropped;
    }

    /** Drops instances that were retained long enough. Returns whether there were any. */
    boolean expire(long nowNanos) {
        boolean any = current.lost.expire(nowNanos);
        if (any) {
            LOG.info("{}: instances that the registry lost did not return and are removed.", name);
        }
        return any;
    }

    /** Returns whether nothing is due before the next regular fetch. */
    boolean isSteady() {
        return schedule.isRegular() && !current.lost.hasDeadlines() && !isOutOfReach(now());
    }

    /** Returns the view for a {@link BatchCheck}, or null if the service has to be fetched on its own. */
    @Nullable
    ServiceView checkable() {
        ServiceView view = current.fromRegistry();
        return view != null && !view.instances().isEmpty() && isSteady() ? view : null;
    }

    boolean isDue(long nowNanos, boolean watched) {
        schedule.watched(watched);
        return schedule.isDue(nowNanos);
    }

    private long now() {
        return runtime.time().nanoTime();
    }
}
