package io.rollcall.internal.discovery;

import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.Subscription;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One cached service: the views of the registries, nearly always of one, and the load balancer that serves them.
 *
 * <p><em>Concurrency:</em> views arrive on the watches' threads and from pulls; each is compared, stored and compiled
 * under {@code lock}, so snapshots reach the balancer in order; requests are made without it. Callers read
 * {@link #isKnown()} and the balancer, and take no lock once there is a first snapshot. Listeners are notified without
 * the lock: of a push on the watch's thread, else on a separate executor, as subscribers and stages are.
 */
public final class CachedService {
    private static final int SMALL = 100;
    /** A service that has had no instances for this long is dropped from the cache until it is requested again. */
    private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

    /** A snapshot of an earlier run is used if the registries do not respond for this long. */
    private static final long DISK_NANOS = Duration.ofSeconds(1).toNanos();

    private volatile LoadBalancer balancer;
    private final SdkRuntime runtime;
    private final DiscoveryConfig config;
    private final ChangeNotifier notifier;
    private final FirstLookup first;
    private final ServiceActivity activity;
    private final PausedViews paused = new PausedViews();
    private volatile boolean known;
    /** Whether the application has asked for this service since the entry was created or reset. */
    private volatile boolean used;

    /** Guards the views, too, and is not used elsewhere. */
    private final Object lock = new Object();

    private final List<RegistryView> views;
    private RegistryViews together;
    private boolean pinned;
    private boolean closed;
    private boolean anyRefused;
    private final long createdNanos;
    private long emptySinceNanos;

    /**
     * @param views the view that each registry has of the service, the preferred registry first; only this object may
     *     use them
     */
    CachedService(
            LoadBalancer balancer,
            Listeners listeners,
            SdkRuntime runtime,
            DiscoveryConfig config,
            List<RegistryView> views) {
        this.balancer = balancer;
        this.runtime = runtime;
        this.config = config;
        this.notifier = new ChangeNotifier(runtime.callbacks(), listeners);
        this.first = new FirstLookup(balancer.service());
        this.createdNanos = now();
        this.emptySinceNanos = createdNanos;
        this.activity = new ServiceActivity(createdNanos);
        this.views = List.copyOf(views);
        this.together = new RegistryViews(views, runtime.time());
    }

    public LoadBalancer balancer() {
        return balancer;
    }

    /** Whether there is a snapshot of this service, possibly empty, from a registry or from an earlier run. */
    public boolean isKnown() {
        return known;
    }

    /** Returns whether the snapshot can be used without waiting: it is known, and its watch is not paused. */
    public boolean isReady() {
        return known && paused.isEmpty();
    }

    /** Waits as {@link #awaitKnown(CompletableFuture)} does, without an end of its own. */
    void awaitKnown() {
        awaitKnown(new CompletableFuture<>());
    }

    /**
     * Waits for the first snapshot, or for the refresh of a paused one. Does not block once a look-up has failed.
     *
     * @param end ends the wait of this caller
     * @throws RegistryException if there is none within the look-up timeout, or before {@code end}
     */
    public void awaitKnown(CompletableFuture<?> end) {
        noteActivity();
        if (known) {
            paused.awaitRefresh(this::refresh, end);
            return;
        }
        try {
            first.await(config.lookupTimeout(), end);
        } catch (RegistryException e) {
            if (!end.isDone()) { // Otherwise the registry may respond in time for others.
                views.forEach(this::restore);
            }
            if (!known) {
                throw e;
            }
        }
    }

    /**
     * Completes with the first snapshot. After a failed look-up this starts another one, and the stage reports that.
     */
    public CompletionStage<ServiceSnapshot> ready() {
        noteActivity();
        if (isReady()) {
            return CompletableFuture.completedStage(balancer.snapshot());
        }
        if (known) {
            return runtime.stage(paused.refresh(this::refresh).thenApply(done -> balancer.snapshot()));
        }
        CompletionStage<ServiceSnapshot> stage = runtime.stage(first.next());
        refresh();
        return stage;
    }

    /** Notifies {@code subscriber} of every later change. */
    public Subscription subscribe(Consumer<ServiceChangedEvent> subscriber) {
        return notifier.subscribe(subscriber);
    }

    /** Instances that are used although no registry lists them any more, because a registry seems to have lost them. */
    public List<ServiceInstance> retained() {
        ServiceSnapshot snapshot = balancer.snapshot();
        return snapshot.instances().stream()
                .filter(instance -> snapshot.unconfirmed().retained().contains(instance.id()))
                .toList();
    }

    /** Excludes this service from being forgotten. */
    public void pin() {
        synchronized (lock) {
            pinned = true;
        }
    }

    /** Starts the first look-up, on disk and in the registries. */
    void start() {
        for (RegistryView view : views) {
            view.stored.read(e -> lookupFailed(view, e));
            refresh(view);
        }
    }

    /** A registry's watch, opened at {@code openedNanos}, received a view. */
    void pushed(int registry, ServiceView received, long openedNanos) {
        RegistryView from = views.get(registry);
        ServiceView usable = from.source.restriction().apply(received);
        update(from, Source.PUSH, view -> view.accept(usable, Source.PUSH, openedNanos));
    }

    /**
     * Applies a view that a test's registry in this JVM handed over. Until the application uses the service, each view
     * gets a fresh balancer, so that the instances which a test adds one by one start as equals.
     *
     * @param reset whether to discard what was learned from calls and from earlier views
     */
    public void refreshedByTest(
            int registry, ServiceView received, boolean reset, UnaryOperator<LoadBalancer> freshBalancer) {
        RegistryView view = views.get(registry);
        ServiceView usable = view.source.restriction().apply(received);
        synchronized (lock) {
            if (closed) {
                return;
            }
            activity.resume();
            view.accept(usable, Source.PULL, now());
            if (reset) {
                view.current.lost = new LostInstances(config);
                together = new RegistryViews(views, runtime.time());
                used = false;
            }
            replaceSnapshot(Source.PULL, Duration.ZERO);
            if (!used) {
                LoadBalancer fresh = freshBalancer.apply(balancer);
                fresh.update(balancer.snapshot());
                balancer = fresh;
            }
        }
        notifier.deliverLater();
    }

    /** Notes that the application uses this service, and returns this entry. */
    public CachedService use() {
        if (!used) {
            used = true;
        }
        noteActivity();
        return this;
    }

    private void noteActivity() {
        if (activity.used()) {
            balancer.tick(); // Otherwise the idle time would count against the outcomes of the next calls.
        }
    }

    /** Returns whether the service has a subscriber, or was used recently. */
    boolean isInUse() {
        return notifier.hasSubscribers() || activity.wasUsedRecently(now());
    }

    /** A registry's watch has stopped reporting on this service until it is in use again. */
    void paused(int registry) {
        if (known && !isInUse()) {
            paused.add(views.get(registry));
        }
    }

    /** A registry's watch learned that its last view is still current. */
    void confirmed(int registry) {
        update(views.get(registry), Source.PUSH, RegistryView::confirm);
    }

    /** Returns whether a {@link BatchCheck} could save a fetch that is due before {@code horizonNanos}. */
    boolean needsCheck(int registry, long horizonNanos) {
        synchronized (lock) {
            RegistryView view = views.get(registry);
            return view.schedule.nextNanos() - horizonNanos < 0 && view.checkable() != null;
        }
    }

    Optional<ServiceView> checkableView(int registry) {
        synchronized (lock) {
            return Optional.ofNullable(closed ? null : views.get(registry).checkable());
        }
    }

    /** A {@link BatchCheck} found that the registry still has {@code unchanged}. */
    void checked(int registry, ServiceView unchanged) {
        update(views.get(registry), Source.PULL, view -> view.confirm(unchanged));
    }

    /** @param change returns whether it changes what the view serves */
    private void update(RegistryView view, Source source, Predicate<RegistryView> change) {
        synchronized (lock) {
            List<ServiceInstance> before = balancer.snapshot().instances();
            if (!closed && change.test(view)) {
                replaceSnapshot(view.actual(source), Duration.ZERO);
                together.changed(view, balancer.snapshot());
            }
            // Some watches confirm every service each second. That only postpones the next fetch.
            if (views.size() > 1
                    || !view.isSteady()
                    || !before.equals(balancer.snapshot().instances())) {
                activity.resume();
            }
        }
        // A push is published at once, because waking another thread would cost more than the rest.
        if (source == Source.PUSH) {
            paused.remove(view);
            notifier.deliver();
        } else {
            notifier.deliverLater();
        }
    }

    /** As {@link RegistryView#watchFailed}. */
    void watchFailed(int registry, RegistryException cause, boolean ofAny) {
        synchronized (lock) {
            activity.resume();
            views.get(registry).watchFailed(cause, ofAny);
        }
    }

    void watchEnded(int registry) {
        synchronized (lock) {
            activity.resume();
            views.get(registry).schedule.refreshSoon();
        }
        paused.remove(views.get(registry));
    }

    /** Fetches from each registry, unless a fetch from it is in progress. */
    void refresh() {
        views.forEach(this::refresh);
    }

    private void refresh(RegistryView view) {
        synchronized (lock) {
            if (closed || !view.schedule.tryStart()) {
                return;
            }
        }
        try {
            view.fetches.execute(() -> fetch(view));
        } catch (RejectedExecutionException | Error e) {
            failed(view, new RegistryException(Kind.UNAVAILABLE, "No thread can query the registry: " + e, e));
        }
    }

    private void fetch(RegistryView view) {
        ServiceView known;
        synchronized (lock) {
            known = view.current.fromRegistry();
            if (closed) {
                view.schedule.finished();
                return;
            }
        }
        long begin = now();
        try {
            ServiceView received = view.fetch(known).orElse(null);
            update(
                    view,
                    Source.PULL,
                    v -> received == null ? v.confirm(known) : v.accept(received, Source.PULL, begin));
        } catch (RegistryException e) {
            failed(view, e);
        } catch (RuntimeException | Error e) {
            failed(view, new RegistryException(Kind.INVALID, "The registry's response is unusable: " + e, e));
        } finally {
            synchronized (lock) {
                view.schedule.finished();
            }
            paused.fetched(view);
        }
    }

    private void failed(RegistryView view, RegistryException e) {
        boolean first;
        synchronized (lock) {
            activity.resume();
            first = view.failed(e);
        }
        if (first) {
            lookupFailed(view, e);
        }
    }

    /**
     * A registry has no data about this service. If the others and the stored snapshots have none either, the look-up
     * has failed.
     */
    private void lookupFailed(RegistryView view, RegistryException e) {
        if (view.stored.isPending(e) || restore(view)) {
            return;
        }
        synchronized (lock) {
            if (known || !together.isSettled()) {
                return;
            }
            settle();
        }
        if (!known) {
            first.failed(e);
        }
    }

    private boolean restore(RegistryView view) {
        synchronized (lock) {
            Duration age = closed ? null : view.restore();
            if (age != null) {
                publish(Source.DISK, age);
            }
            return age != null;
        }
    }

    /** Uses the available views as the first snapshot, if any registry has responded. Called under the lock. */
    private void settle() {
        if (!known && !closed && views.stream().anyMatch(RegistryView::hasResponded)) {
            publish(Source.PULL, Duration.ZERO);
        }
    }

    /**
     * Publishes the views as a snapshot that was valid {@code age} ago. Called under the lock.
     *
     * @param source of what has changed
     */
    private void publish(Source source, Duration age) {
        replaceSnapshot(source, age);
        notifier.deliverLater();
    }

    /** The same, for callers that notify listeners without the lock. */
    private void replaceSnapshot(Source source, Duration age) {
        ServiceSnapshot before = balancer.snapshot();
        ServiceSnapshot snapshot = together.snapshot(before, source, age);
        balancer.update(snapshot);
        anyRefused = false;
        if (known || together.isAnswer(snapshot)) {
            known = true;
            first.succeeded(snapshot);
        }
        notifier.refreshed(before, snapshot);
        if (!snapshot.instances().isEmpty()) {
            emptySinceNanos = now();
        }
    }

    /**
     * {@code instance} refused a connection: it is dropped if it is unconfirmed. In a large fleet that waits for the
     * next tick, as many may refuse at once.
     */
    void refused(ServiceInstance instance) {
        synchronized (lock) {
            activity.resume();
            views.forEach(view -> anyRefused |= !closed && view.refused(instance));
            if (anyRefused && balancer.snapshot().instances().size() <= SMALL) {
                publishAsBefore();
            }
        }
    }

    private void publishAsBefore() {
        publish(balancer.snapshot().source(), balancer.snapshot().age());
    }

    /**
     * Does periodic work: the end of retained instances, the fallback to disk, a fetch, the balancer's tick.
     *
     * @param isWatched whether the registry with this number pushes changes of this service now
     */
    void tick(long nowNanos, IntPredicate isWatched) {
        boolean unused = activity.tick(nowNanos);
        if (!known
                && nowNanos - createdNanos
                        >= Math.min(DISK_NANOS, config.lookupTimeout().toNanos() / 2)) {
            views.forEach(this::restore);
            synchronized (lock) {
                together.giveUpWaiting();
                settle();
            }
        }
        for (int i = 0; i < views.size(); i++) {
            tick(views.get(i), nowNanos, isWatched.test(i));
        }
        balancer.tick();
        if (unused) {
            suspendIfSteady(nowNanos);
        }
    }

    /** A service without instances is not suspended, because the sweep has to evict it. */
    private void suspendIfSteady(long nowNanos) {
        synchronized (lock) {
            if (anyRefused
                    || together.isOutdated()
                    || balancer.snapshot().instances().isEmpty()) {
                return;
            }
            long delay = Long.MAX_VALUE;
            for (RegistryView view : views) {
                delay = Math.min(delay, view.isSteady() ? view.schedule.nextNanos() - nowNanos : 0);
            }
            if (known && delay > 0 && balancer.isIdle()) {
                activity.suspendUntil(nowNanos + delay);
            }
        }
    }

    /** Returns whether {@link #tick} has nothing to do. Takes no lock. */
    boolean isSuspended(long nowNanos) {
        return activity.isSuspended(nowNanos);
    }

    private void tick(RegistryView view, long nowNanos, boolean watched) {
        boolean due;
        synchronized (lock) {
            if (!closed && (view.expire(nowNanos) | anyRefused || (known && together.isOutdated()))) {
                publishAsBefore();
            }
            due = view.isDue(nowNanos, watched);
        }
        if (due) {
            refresh(view);
        }
    }

    boolean isForgettable(long nowNanos) {
        return known && isUnused() && emptyNanos(nowNanos) >= FORGET_AFTER.toNanos();
    }

    /** Whether it has no known instance, is not pinned, and has no subscriber. */
    boolean isUnused() {
        synchronized (lock) {
            return !pinned
                    && !notifier.hasSubscribers()
                    && balancer.snapshot().instances().isEmpty();
        }
    }

    /** How long it has had no instance. */
    long emptyNanos(long nowNanos) {
        synchronized (lock) {
            return nowNanos - emptySinceNanos;
        }
    }

    /** Ignores all later views. Callers have to follow the service anew. */
    void forget() {
        end("Too many other services were requested meanwhile. Next: look it up again.");
        known = false;
    }

    /** Ignores all later views. The last snapshot stays available. */
    void close() {
        end("The connection to the registry was closed. Next: connect again.");
        views.forEach(view -> view.stored.flush());
    }

    private void end(String reason) {
        synchronized (lock) {
            closed = true;
        }
        views.forEach(paused::remove);
        if (!known) {
            first.end(new RegistryException(Kind.UNAVAILABLE, reason));
        }
    }

    private long now() {
        return runtime.time().nanoTime();
    }
}
