package io.rollcall.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.EntriesRefusedEvent;
import io.rollcall.event.HealthChangedEvent;
import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.RegistrationAddedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RegistryCallEvent;
import io.rollcall.event.RegistryReadEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.ServiceFollowedEvent;
import io.rollcall.event.ServiceForgottenEvent;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.event.WatchFailedEvent;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.loadbalancer.event.PlanCompiledEvent;
import io.rollcall.loadbalancer.event.StrategyFailureEvent;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Meters of one {@link io.rollcall.Rollcall} in a Micrometer registry. The Spring starter adds it by itself.
 *
 * <pre>{@code
 * Rollcall rollcall = Rollcall.builder().registry(url).listener(RollcallMetrics.in(meters)).build();
 * }</pre>
 *
 * <p>docs/guides/observability.md lists the names. Tags are bounded: the first 200 services have their name in the tag
 * {@code service}, further ones count as {@code other} and have no gauges. Meters of a service, a registration or an
 * instance are removed with it.
 *
 * <p><b>Concurrency.</b> Threadsafe. Counting on the call path takes no lock and allocates nothing.
 *
 * @since 0.1
 */
public final class RollcallMetrics implements RollcallListener, AutoCloseable {
    /** The most services that have their own name in tags. */
    static final int MOST_SERVICES = 200;

    static final String SERVICE = "service";
    static final String OTHER = "other";

    private final MeterGroup meters;
    private final MeterGroup others;
    private final Map<String, ServiceMeters> services = new ConcurrentHashMap<>();
    private final Map<String, RegistrationMeters> registrations = new ConcurrentHashMap<>();
    private final Set<String> calledNames = ConcurrentHashMap.newKeySet();
    private final Set<String> ownNames = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean watchIsShown = new AtomicBoolean();
    private volatile boolean watchConnected;
    private volatile String zone = CallMeters.NO_ZONE;

    private RollcallMetrics(MeterRegistry registry, Iterable<Tag> tags) {
        this.meters = new MeterGroup(registry, tags);
        this.others = meters.with(SERVICE, OTHER);
    }

    /** Meters in {@code meters}, for one {@link io.rollcall.Rollcall}. */
    public static RollcallMetrics in(MeterRegistry meters) {
        return in(meters, Tags.empty());
    }

    /** Meters with additional tags, which distinguish several {@link io.rollcall.Rollcall}s of one process. */
    public static RollcallMetrics in(MeterRegistry meters, Iterable<Tag> tags) {
        return new RollcallMetrics(meters, tags);
    }

    /** Creates its gauges now, so that a registration that never succeeds is visible too. */
    @Override
    public void onRegistrationAdded(RegistrationAddedEvent event) {
        String own = event.registration().instance().zone();
        zone = own == null ? CallMeters.NO_ZONE : own;
        metersOf(event.registration());
    }

    @Override
    public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
        Registration registration = event.registration();
        meters.counter(
                        "rollcall.registration.transitions",
                        "State changes of registrations, by new state",
                        SERVICE,
                        ownName(registration.instance().service()),
                        "state",
                        lower(event.after()))
                .increment();
        metersOf(registration);
    }

    @Override
    public void onHealthChanged(HealthChangedEvent event) {
        RegistrationMeters own = metersOf(event.registration());
        if (own != null) {
            own.healthy(event.healthy());
        }
    }

    @Override
    public void onHeartbeatOverdue(HeartbeatOverdueEvent event) {
        meters.counter(
                        "rollcall.registration.overdue",
                        "Requests for registrations that were overdue by more than a third of the lease",
                        SERVICE,
                        ownName(event.registration().instance().service()))
                .increment();
    }

    /** The meters of {@code registration}; null if it has ended, and then its meters are removed. */
    private @Nullable RegistrationMeters metersOf(Registration registration) {
        RegistrationMeters now = registrations.compute(key(registration), (key, known) -> {
            boolean own = known != null && known.isOf(registration);
            boolean over = registration.state().isOver();
            if (own != over) {
                return known; // up to date, or ended while a newer registration of the same id has the meters
            }
            if (known != null) {
                known.remove();
            }
            return over ? null : new RegistrationMeters(meters, registration);
        });
        return now != null && now.isOf(registration) ? now : null;
    }

    /** A registration keeps its meters if its default id changes. */
    private String key(Registration registration) {
        return registrations.entrySet().stream()
                .filter(known -> known.getValue().isOf(registration))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(registration.instance().service() + "/"
                        + registration.instance().id());
    }

    /** While a fleet moves, it tells who still reads the former registry. */
    @Override
    public void onRegistryRead(RegistryReadEvent event) {
        meters.gauge(
                "rollcall.discovery.registry",
                "1 for each registry in which this process discovers services",
                this,
                own -> 1,
                "url",
                event.registry());
    }

    @Override
    public void onRegistryCall(RegistryCallEvent call) {
        String outcome = call.failure() == null ? "success" : "failure";
        String error = call.failure() == null ? "none" : lower(call.failure().kind());
        meters.timer(
                        "rollcall.registry.requests",
                        "Requests to the registry, with their retries on other endpoints",
                        "operation",
                        lower(call.operation()),
                        "outcome",
                        outcome,
                        "error.type",
                        error)
                .record(call.took());
        if (call.operation() == RegistryCallEvent.Operation.HEARTBEAT) {
            meters.counter(
                            "rollcall.registry.heartbeats",
                            "Heartbeats of this process's registrations",
                            SERVICE,
                            ownName(call.service()),
                            "outcome",
                            outcome,
                            "error.type",
                            error)
                    .increment();
        }
    }

    /** The value of the tag {@code service} of counters of this process's own services, which are not removed. */
    private String ownName(@Nullable String service) {
        return named(service, ownNames);
    }

    /** The service's name, if it is one of the first that {@code names} knows. */
    static String named(@Nullable String service, Set<String> names) {
        return service != null && (names.contains(service) || names.size() < MOST_SERVICES && names.add(service))
                ? service
                : OTHER;
    }

    @Override
    public void onServiceChanged(ServiceChangedEvent change) {
        count(change.service(), change, ServiceMeters::changed);
    }

    @Override
    public void onServiceRefreshed(ServiceRefreshedEvent event) {
        count(event.snapshot().service(), event.snapshot(), ServiceMeters::refreshed);
    }

    @Override
    public void onServiceForgotten(ServiceForgottenEvent event) {
        forget(event.service());
    }

    private void forget(String service) {
        ServiceMeters own = services.remove(service);
        if (own != null) {
            own.remove();
            calledNames.remove(service);
        }
    }

    /** Also for a service that is not called: a registration may look up its own. */
    @Override
    public void onEntriesRefused(EntriesRefusedEvent event) {
        ServiceMeters known = event.service() == null ? null : services.get(event.service());
        (known == null ? new ServiceMeters(others, false) : known).refused(event.count());
    }

    /** Also for a service that is not called, or not known. */
    @Override
    public void onWatchFailed(WatchFailedEvent event) {
        ServiceMeters known = event.service() == null ? null : services.get(event.service());
        (known == null ? new ServiceMeters(others, false) : known).watchFailed(event.failure());
    }

    @Override
    public void onWatchChanged(WatchChangedEvent event) {
        watchConnected = event.connected();
    }

    @Override
    public void onCallAttempt(CallAttemptEvent attempt) {
        count(attempt.instance().service(), attempt, (service, own) -> service.calls.attempted(own));
    }

    @Override
    public void onSelected(ServiceInstance instance) {
        count(instance.service(), instance, (service, own) -> service.calls.selected(own.zone()));
    }

    @Override
    public void onNoInstance(String service) {
        count(service, service, ServiceMeters::missed);
    }

    @Override
    public void onLaneMissed(String service, boolean hasInstances) {
        count(service, hasInstances, ServiceMeters::missedLane);
    }

    @Override
    public void onTransferred(ServiceInstance instance, long bytes) {
        ServiceMeters known = services.get(instance.service());
        if (known != null) {
            known.calls.transferred(instance.zone(), bytes);
        }
    }

    @Override
    public void onFinished(ServiceInstance instance, Outcome outcome) {
        count(instance.service(), outcome, (service, own) -> service.calls.finished(own));
    }

    @Override
    public void onHealthChanged(InstanceHealthEvent event) {
        count(event.instance().service(), event, ServiceMeters::healthChanged);
    }

    @Override
    public void onEjected(InstanceEjectedEvent event) {
        count(event.instance().service(), event.instance(), ServiceMeters::ejected);
    }

    @Override
    public void onReturned(InstanceReturnedEvent event) {
        count(event.instance().service(), event.instance(), ServiceMeters::returned);
    }

    @Override
    public void onPanic(PanicEvent event) {
        count(event.service(), event, ServiceMeters::panicked);
    }

    @Override
    public void onPlanCompiled(PlanCompiledEvent event) {
        count(event.service(), event, (service, planned) -> service.planned(planned, zone));
    }

    @Override
    public void onStrategyFailure(StrategyFailureEvent event) {
        count(event.service(), event, ServiceMeters::strategyFailed);
    }

    /** Late events of a service that was forgotten count nowhere. {@code meter} must not capture anything. */
    private <E> void count(String service, E event, BiConsumer<ServiceMeters, E> meter) {
        ServiceMeters known = services.get(service);
        if (known != null) {
            meter.accept(known, event);
        }
    }

    /** Creates the meters of the service. Its other events count only from then on. */
    @Override
    public void onServiceFollowed(ServiceFollowedEvent event) {
        if (watchIsShown.compareAndSet(false, true)) {
            meters.gauge(
                    "rollcall.discovery.watch.connected",
                    "1 while the registry pushes changes, 0 while services are polled instead",
                    this,
                    own -> own.watchConnected ? 1 : 0);
        }
        services.computeIfAbsent(event.service(), this::called);
    }

    @Override
    public void onBulkheadCreated(BulkheadCreatedEvent event) {
        count(event.service(), event, ServiceMeters::bulkheadCreated);
    }

    private ServiceMeters called(String service) {
        boolean named = !named(service, calledNames).equals(OTHER);
        return named ? new ServiceMeters(meters.with(SERVICE, service), true) : new ServiceMeters(others, false);
    }

    /**
     * Removes all meters. Call it after closing the {@link io.rollcall.Rollcall} if the Micrometer registry is used
     * further.
     */
    @Override
    public void close() {
        services.keySet().forEach(this::forget);
        registrations.values().forEach(RegistrationMeters::remove);
        registrations.clear();
        others.remove();
        meters.remove();
    }

    static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
