package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.InvalidEntriesEvent;
import io.rollcall.event.RegistrationAddedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RegistryAddedEvent;
import io.rollcall.event.RegistryCallEvent;
import io.rollcall.event.RegistryCallEvent.Operation;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.ServiceEvictedEvent;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.event.ServiceWatchedEvent;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.event.WatchFailedEvent;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.loadbalancer.event.PlanCompiledEvent;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.Priority;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which meters exist, and when they are removed. */
class MeterLifetimesTest {
    private static final ServiceInstance USER_1 = instance("u-1");
    private static final ServiceInstance USER_2 = instance("u-2");

    private final VirtualScheduler time = new VirtualScheduler();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final RollcallMetrics metrics = RollcallMetrics.of(meters);

    @Test
    void removesGaugeOfDegradedInstanceWhenItRecovers() {
        watchService("user-service");
        metrics.onInstanceHealthChanged(new InstanceHealthChangedEvent(USER_1, true, "slow"));
        assertThat(meters.find("rollcall.loadbalancer.degraded").gauges()).hasSize(1);

        metrics.onInstanceHealthChanged(new InstanceHealthChangedEvent(USER_1, false, "recovered"));
        assertThat(meters.find("rollcall.loadbalancer.degraded").gauges()).isEmpty();
    }

    /** Concurrent first calls repeat the event, and Micrometer logs a warning if a gauge is registered twice. */
    @Test
    void registersBulkheadGaugesOnlyOnce() {
        BulkheadCreatedEvent event = new BulkheadCreatedEvent("user-service", () -> 1, () -> 0);
        watchService("user-service");
        metrics.onBulkheadCreated(event);
        assertThat(meters.find("rollcall.client.bulkhead.calls").gauges()).hasSize(2);

        meters.clear(); // A second registration is visible only if the first one is gone.
        metrics.onBulkheadCreated(event);

        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void gaugesAreRemovedWithTheInstance() {
        watchService("user-service");
        metrics.onInstanceEjected(new InstanceEjectedEvent(USER_1, "5 failures", Duration.ofMillis(30_000)));
        metrics.onInstanceEjected(new InstanceEjectedEvent(USER_2, "5 failures", Duration.ofMillis(30_000)));
        assertThat(meters.find("rollcall.loadbalancer.ejected").gauges()).hasSize(2);

        metrics.onInstanceReturned(new InstanceReturnedEvent(USER_1));
        metrics.onServiceChanged(ServiceChangedEvent.between(
                snapshot("user-service", USER_1, USER_2), snapshot("user-service", USER_1)));

        assertThat(meters.find("rollcall.loadbalancer.ejected").gauges()).isEmpty();
    }

    @Test
    void countsNoEjectionForOrdinaryStop() {
        watchService("user-service");

        metrics.onInstanceEjected(new InstanceEjectedEvent(USER_1, "it is shutting down", Duration.ofSeconds(8)));
        metrics.onInstanceEjected(new InstanceEjectedEvent(USER_2, "5 failures", Duration.ofSeconds(8)));

        assertThat(meters.get("rollcall.loadbalancer.ejections").counter().count())
                .isEqualTo(1);
    }

    @Test
    void metersAreRemovedWithTheService() {
        watchService("order-service");
        List<Meter.Id> initialIds = ids();
        publishAllEvents("user-service");
        assertThat(ids()).hasSizeGreaterThan(initialIds.size());

        metrics.onServiceEvicted(new ServiceEvictedEvent("user-service"));

        assertThat(ids()).containsExactlyInAnyOrderElementsOf(initialIds);
    }

    @Test
    void lateEventsCreateNoMeter() {
        watchService("user-service");
        metrics.onServiceEvicted(new ServiceEvictedEvent("user-service"));
        List<Meter.Id> initialIds = ids();

        metrics.onPlanCompiled(new PlanCompiledEvent("user-service", "random", 1, 1, null));
        metrics.onFinished(USER_1, Outcome.SUCCESS);
        metrics.onInstanceEjected(new InstanceEjectedEvent(USER_1, "failures", Duration.ofMillis(1)));
        metrics.onServiceRefreshed(new ServiceRefreshedEvent(snapshot("user-service", USER_1)));
        metrics.onCallAttempt(attempt("user-service"));

        assertThat(ids()).containsExactlyInAnyOrderElementsOf(initialIds);
    }

    @Test
    void twoRollcallsOfAProcessAreDistinguishedByTags() {
        RollcallMetrics second = RollcallMetrics.of(meters, Tags.of("registry", "eu"));
        watchService("user-service");
        second.onServiceWatched(new ServiceWatchedEvent("user-service"));

        second.onWatchChanged(new WatchChangedEvent(true));
        metrics.close();

        assertThat(meters.get("rollcall.discovery.watch.connected").gauges())
                .singleElement()
                .satisfies(gauge -> assertThat(gauge.value()).isEqualTo(1));
    }

    @Test
    void limitsNumberOfServiceTags() {
        IntStream.range(0, 1_000).forEach(i -> publishAllEvents("service-" + i));

        assertThat(meters.getMeters().stream()
                        .map(meter -> meter.getId().getTag("service"))
                        .distinct())
                .hasSizeLessThanOrEqualTo(RollcallMetrics.MAX_SERVICES + 2)
                .contains("other");
        assertThat(meters.get("rollcall.loadbalancer.selections")
                        .tag("service", "other")
                        .counter()
                        .count())
                .isEqualTo(1_000 - RollcallMetrics.MAX_SERVICES);
    }

    @Test
    void removesAllMetersOnClose() {
        publishAllEvents("user-service");
        register("own-service");

        metrics.close();

        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void everyMeterIsInTheDocumentation() throws IOException {
        String page = Files.readString(Path.of("..", "docs/reference/metrics.md"));
        publishAllEvents("user-service");
        register("own-service");
        new LoadShedderMetrics(new LoadShedder()).bindTo(meters);

        assertThat(meters.getMeters())
                .map(Meter::getId)
                .filteredOn(id -> id.getTag("le") == null)
                .allSatisfy(id -> {
                    assertThat(page).contains("| `" + id.getName() + "` |");
                    assertThat(id.getDescription()).isNotBlank();
                });
    }

    @Test
    void countsRejectedRequestsByPriority() {
        LoadShedder shedder = new LoadShedder(1, 1, time);
        new LoadShedderMetrics(shedder).bindTo(meters);

        shedder.admit(header -> null);
        shedder.admit(header -> null);
        shedder.admit(header -> header.equals(Priority.HEADER) ? "low" : null);

        assertThat(meters.get("rollcall.server.limit").gauge().value()).isEqualTo(1);
        assertThat(meters.get("rollcall.server.in.progress").gauge().value()).isEqualTo(1);
        assertThat(meters.get("rollcall.server.rejected").functionCounters())
                .allSatisfy(counter -> assertThat(counter.count())
                        .isEqualTo(
                                List.of("normal", "low")
                                                .contains(counter.getId().getTag("priority"))
                                        ? 1
                                        : 0))
                .hasSize(4);
    }

    private void watchService(String service) {
        metrics.onServiceWatched(new ServiceWatchedEvent(service));
    }

    private void publishAllEvents(String service) {
        ServiceInstance instance = attempt(service).instance();
        watchService(service);
        metrics.onBulkheadCreated(new BulkheadCreatedEvent(service, () -> 1, () -> 0));
        metrics.onPlanCompiled(new PlanCompiledEvent(service, "random", 1, 1, null));
        metrics.onServiceRefreshed(new ServiceRefreshedEvent(snapshot(service, USER_1)));
        metrics.onServiceChanged(ServiceChangedEvent.between(snapshot(service), snapshot(service)));
        metrics.onInvalidEntries(new InvalidEntriesEvent(service, 1));
        metrics.onWatchFailed(
                new WatchFailedEvent(service, new RegistryException(RegistryException.Kind.UNAVAILABLE, "")));
        metrics.onCallAttempt(attempt(service));
        metrics.onSelected(instance);
        metrics.onFinished(instance, Outcome.SUCCESS);
        metrics.onInstanceEjected(new InstanceEjectedEvent(instance, "failures", Duration.ofMillis(1)));
        metrics.onInstanceHealthChanged(new InstanceHealthChangedEvent(instance, true, "slow"));
        metrics.onPanic(new PanicEvent(service, "any", 1, 3));
        metrics.onPlanCompiled(new PlanCompiledEvent(service, "random", 1, 3, null));
    }

    private void register(String service) {
        metrics.onRegistryAdded(new RegistryAddedEvent("http://10.0.0.5:8848"));
        Registration registration = registration(service);
        metrics.onRegistrationAdded(new RegistrationAddedEvent(registration));
        metrics.onRegistrationStateChanged(
                new RegistrationStateChangedEvent(registration, State.REGISTERING, State.REGISTERED));
        metrics.onHeartbeatOverdue(new HeartbeatOverdueEvent(registration, Duration.ofSeconds(11)));
        metrics.onRegistryCall(new RegistryCallEvent(Operation.HEARTBEAT, service, Duration.ofMillis(5), null));
    }

    /** Returns a stub registration that has only an instance and a state. */
    private static Registration registration(String service) {
        Map<String, Object> values =
                Map.of("instance", ServiceInstance.named(service).port(1).build(), "state", State.REGISTERED);
        return (Registration) Proxy.newProxyInstance(
                Registration.class.getClassLoader(),
                new Class<?>[] {Registration.class},
                (proxy, method, arguments) -> Objects.requireNonNull(values.get(method.getName()), method.getName()));
    }

    private static CallAttemptEvent attempt(String service) {
        return new CallAttemptEvent(
                ServiceInstance.named(service).port(1).build(),
                CallAttemptEvent.Kind.FIRST,
                Outcome.SUCCESS,
                Duration.ofMillis(1));
    }

    private List<Meter.Id> ids() {
        return meters.getMeters().stream().map(Meter::getId).toList();
    }

    private ServiceSnapshot snapshot(String service, ServiceInstance... instances) {
        return ServiceSnapshot.of(service, 1, List.of(instances), ServiceSnapshot.Source.PULL, time);
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("user-service")
                .id(id)
                .host("10.0.0.1")
                .port(8080)
                .build();
    }
}
