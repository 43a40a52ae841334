package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.event.UnconfirmedChangedEvent;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests instances whose heartbeats the registry has missed: their listing, and the effect of a refused connection. */
class UnconfirmedInstancesTest {
    private static final Duration TIME_WITHIN_RETENTION = DiscoveryFixture.RETENTION.minusSeconds(2);
    private static final Duration RETENTION_MARGIN = Duration.ofSeconds(3);

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void refusedConnectionDropsARetainedInstance() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");
        assertThat(ids(users)).containsExactly("a", "b", "c", "d");

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "c", "d");
        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("a", "c");
        assertThat(users.balancer().snapshot().unconfirmed())
                .isEqualTo(new UnconfirmedInstances(Set.of("a", "c"), Set.of(), Set.of("b")));
    }

    @Test
    void refusedConnectionDropsAnInstanceLostInARestart() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPIRED", "UNKNOWN"})
    void retainsOnlyUsableInstanceIfInstancesOfWeightZeroReturn(Departure reason) {
        ServiceInstance standby = DiscoveryFixture.instance("standby").weight(0).build();
        CachedService users = watchWith(up("a"), standby);
        push(view(2, Map.of("a", reason, "standby", reason), Set.of()));

        push(view(3, Map.of("a", reason), Set.of(), standby));
        fixture.advance(TIME_WITHIN_RETENTION);
        assertThat(ids(users)).containsExactly("a", "standby");

        fixture.advance(RETENTION_MARGIN);
        assertThat(ids(users)).containsExactly("standby");
    }

    @Test
    void endsRetentionIfReturnedInstanceGetsWeight() {
        ServiceInstance standby = DiscoveryFixture.instance("standby").weight(0).build();
        CachedService users = watchWith(up("a"), standby);
        expire(2, "a", "standby");
        expire(3, List.of(standby), "a");

        expire(4, List.of(up("standby")), "a");

        assertThat(ids(users)).containsExactly("standby");
    }

    @Test
    void keepsOrderOfLostInstancesIfOneWasBrieflyUnlisted() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        push(view(2, Map.of("c", Departure.DEREGISTERED), Set.of(), up("a")));
        push(view(3, Map.of(), Set.of(), up("a"), up("b")));

        registry.setAndPush("incarnation-2", 0);

        assertThat(users.balancer().snapshot().instances()).containsExactly(up("a"), up("b"));
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "STARTING", "DRAINING"})
    void doesNotRetainInstanceThatReturnedWithAnotherStatus(InstanceStatus status) {
        CachedService users = watchWith(up("a"), up("b"), down("c"), up("d"));
        push(view(2, Map.of("d", Departure.DEREGISTERED), Set.of(), up("b"), down("c")));
        push(view(3, Map.of(), Set.of(), instance("a").status(status).build(), up("b"), down("c")));

        expire(4, List.of(down("c")), "a", "b");

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void retainsLostInstanceThatReturnsWithExpiredLease() {
        CachedService users = watchWith(up("a"), up("b"));
        push(view(2, Map.of(), Set.of()));

        pushSuspects(3, Set.of("a"), down("a"), up("b"));

        assertThat(statuses(users)).containsEntry("a", InstanceStatus.UP);
        fixture.advance(TIME_WITHIN_RETENTION.plus(RETENTION_MARGIN));
        assertThat(statuses(users)).containsEntry("a", InstanceStatus.DOWN);
    }

    @Test
    void expiredLeaseDoesNotMarkInstanceDown() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        pushSuspects(2, Set.of("a"), down("a"), down("b"), up("c"));

        assertThat(ids(users)).filteredOn(users::isMarkedDown).containsExactly("b");
    }

    @Test
    void dropsManyUnreachableInstancesTogether() {
        CachedService users =
                watchWith(IntStream.range(0, 300).mapToObj(i -> up("i" + i)).toArray(ServiceInstance[]::new));
        registry.setAndPush("incarnation-2", 0);
        fixture.events.clear();

        users.balancer().snapshot().instances().stream()
                .limit(200)
                .forEach(instance -> users.balancer()
                        .select(RequestContext.empty(), instance)
                        .orElseThrow()
                        .complete(Outcome.CONNECTION_REFUSED));
        assertThat(fixture.events).isEmpty();
        fixture.advance(Duration.ofMillis(250));

        assertThat(ids(users)).hasSize(100);
        assertThat(fixture.events)
                .filteredOn(event -> event.startsWith("changed"))
                .hasSize(1);
    }

    @Test
    void deadInstancesDoNotEndPreservation() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");

        call(users, "a", Outcome.CONNECTION_REFUSED);
        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("c", "d");
    }

    @ParameterizedTest
    @EnumSource(
            value = Outcome.class,
            names = {"UNREACHABLE", "CONNECTION_ERROR", "TIMEOUT", "GATEWAY_ERROR", "SERVER_ERROR"})
    void otherFailuresDropNoInstance(Outcome outcome) {
        CachedService users = watchWith(up("a"), up("b"));
        expire(2, "a", "b");

        call(users, "b", outcome);

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    void refusedConnectionDoesNotDropConfirmedInstance() {
        CachedService users = watchWith(up("a"), up("b"));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    void restoresDroppedInstanceWhenRegistryConfirmsIt() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");
        call(users, "b", Outcome.CONNECTION_REFUSED);

        fixture.advance(Duration.ofSeconds(10));
        expire(3, List.of(up("d"), up("e")), "a", "b", "c");
        assertThat(ids(users)).containsExactly("a", "c", "d", "e");

        expire(4, List.of(up("b"), up("d"), up("e")), "a", "c");
        assertThat(ids(users)).containsExactly("b", "d", "e");
        assertThat(users.balancer().snapshot().unconfirmed()).isEqualTo(UnconfirmedInstances.NONE);
    }

    @Test
    void refusedConnectionDropsASuspect() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushSuspects(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("a", "b", "c"), Set.of()));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "c");
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("a", "c"), Set.of("b")));
        pushSuspects(3, Set.of("b", "c"), up("a"), up("b"), up("c"));
        assertThat(ids(users)).as("still not heard from").containsExactly("a", "c");

        pushSuspects(4, Set.of(), up("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(unconfirmed(users)).isEqualTo(UnconfirmedInstances.NONE);
    }

    @ParameterizedTest
    @CsvSource({"7, 10.0.0.1", "0, 10.0.0.2"})
    void successorOfADroppedSuspectIsServed(long generation, String host) {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushSuspects(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        call(users, "b", Outcome.CONNECTION_REFUSED);

        ServiceInstance successor =
                instance("b").generation(generation).host(host).build();
        pushSuspects(3, Set.of("a", "b", "c"), up("a"), successor, up("c"));

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    void lateRefusalChangesNothing() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        fixture.discovery.onConnectionRefused(up("b"));
        pushSuspects(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");
        fixture.discovery.onConnectionRefused(up("b"));
        fixture.time.runDue();
        int events = fixture.events.size();

        fixture.discovery.onConnectionRefused(up("b"));
        fixture.time.runDue();

        assertThat(ids(users)).containsExactly("a", "c");
        assertThat(fixture.events).hasSize(events);
    }

    @Test
    void reportsOnlyUnconfirmedInstancesAsDropped() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");
        call(users, "b", Outcome.CONNECTION_REFUSED);

        push(view(3, Map.of("b", Departure.EXPIRED), Set.of("d"), up("a"), up("c"), up("d")));

        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("d"), Set.of()));
    }

    @Test
    void droppedSuspectIsNotRetained() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushSuspects(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        call(users, "b", Outcome.CONNECTION_REFUSED);

        expire(3, "a", "b", "c");

        assertThat(ids(users)).containsExactly("a", "c");
    }

    @Test
    void fleetThatIsListedAsExpiredIsServed() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));

        pushSuspects(2, Set.of("a"), down("a"), up("b"), up("c"), up("d"));
        assertThat(statuses(users)).containsEntry("a", InstanceStatus.DOWN);
        pushSuspects(3, Set.of("a", "b", "c"), down("a"), down("b"), down("c"), up("d"));
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.UP);
        pushSuspects(4, Set.of("a", "b", "c", "d"), down("a"), down("b"), down("c"), down("d"));

        assertThat(statuses(users).values()).hasSize(4).containsOnly(InstanceStatus.UP);
        assertThat(users.retainedInstances()).hasSize(4);

        pushSuspects(5, Set.of("a"), down("a"), up("b"), up("c"), up("d"));
        assertThat(statuses(users)).containsEntry("a", InstanceStatus.DOWN);
        assertThat(users.retainedInstances()).isEmpty();
    }

    @Test
    void expiredInstancesAreServedThoughTheyAreRemoved() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushSuspects(2, Set.of("a", "b", "c"), down("a"), down("b"), down("c"));
        assertThat(statuses(users).values()).hasSize(3).containsOnly(InstanceStatus.UP);

        pushSuspects(3, Set.of("b"), down("b"), down("c"));

        assertThat(statuses(users))
                .isEqualTo(Map.of("a", InstanceStatus.UP, "b", InstanceStatus.UP, "c", InstanceStatus.DOWN));
    }

    @Test
    void endsProtectionOfListedInstancesAtTimeLimit() {
        CachedService users = watchWith(up("a"), up("b"));
        pushSuspects(2, Set.of("a", "b"), down("a"), down("b"));
        fixture.advance(TIME_WITHIN_RETENTION);
        pushSuspects(3, Set.of("a", "b"), down("a"), down("b"));
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.UP);

        fixture.advance(RETENTION_MARGIN);
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.DOWN);
        pushSuspects(4, Set.of("a", "b"), down("a"), down("b"));

        assertThat(statuses(users).values()).hasSize(2).containsOnly(InstanceStatus.DOWN);
        assertThat(users.retainedInstances()).isEmpty();
    }

    @Test
    void doesNotTreatListedExpiredInstanceAsLost() {
        CachedService users = watchWith(up("a"), up("b"));

        push(view(1, Map.of(), Set.of("a"), down("a"), up("b")).toBuilder()
                .incarnation("incarnation-2")
                .build());

        assertThat(statuses(users)).isEqualTo(Map.of("a", InstanceStatus.DOWN, "b", InstanceStatus.UP));
    }

    @Test
    void newCallerAlsoUsesExpiredInstances() {
        registry.setView(view(1, Map.of(), Set.of("a", "b"), down("a"), down("b")));

        CachedService users = fixture.watchService("users");

        assertThat(statuses(users).values()).hasSize(2).containsOnly(InstanceStatus.UP);
    }

    @Test
    void refusedConnectionMakesAListedInstanceDown() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushSuspects(2, Set.of("a", "b", "c"), down("a"), down("b"), down("c"));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(statuses(users)).containsEntry("b", InstanceStatus.DOWN).containsEntry("a", InstanceStatus.UP);
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of("a", "c"), Set.of(), Set.of("b")));
    }

    @Test
    void protectionCanBeDisabled() {
        try (DiscoveryFixture noRetention = new DiscoveryFixture(1, Duration.ZERO)) {
            noRetention.registry.setView("incarnation-1", 1, up("a"), up("b"));
            CachedService users = noRetention.watchService("users");

            noRetention.registry.push(view(2, Map.of(), Set.of("a", "b"), down("a"), down("b")));

            assertThat(statuses(users).values()).containsOnly(InstanceStatus.DOWN);
        }
    }

    @Test
    void notifiesListenersOfUnconfirmedAndDroppedInstances() {
        CachedService users = watchWith(up("a"), up("b"));
        UnconfirmedInstances bothRetained = new UnconfirmedInstances(Set.of("a", "b"), Set.of(), Set.of());
        UnconfirmedInstances oneDropped = new UnconfirmedInstances(Set.of("a"), Set.of(), Set.of("b"));

        expire(2, "a", "b");
        call(users, "b", Outcome.CONNECTION_REFUSED);
        fixture.time.runDue();
        fixture.advance(TIME_WITHIN_RETENTION.plus(RETENTION_MARGIN));

        assertThat(fixture.retentions)
                .containsExactly(
                        new UnconfirmedChangedEvent("users", UnconfirmedInstances.NONE, bothRetained),
                        new UnconfirmedChangedEvent("users", bothRetained, oneDropped),
                        new UnconfirmedChangedEvent("users", oneDropped, UnconfirmedInstances.NONE));
    }

    @Test
    void removedInstancesStayRemovedWhileAnotherIsUp() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        remove(2, Set.of("a"), up("b"), up("c"));
        remove(3, Set.of("a", "b"), up("c"));

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void retainsRemovedInstancesOnlyWhileNoneIsUp() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        remove(2, Set.of("a", "b"), up("c"));
        remove(3, Set.of("a", "b", "c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");

        remove(4, Set.of("a", "b", "c"), up("d"));
        assertThat(ids(users)).containsExactly("d");
    }

    @ParameterizedTest
    @CsvSource({"env, staging", "lane, pr-1", "weight, 0"})
    void retainsRemovedInstancesIfRemainingInstanceCannotReplaceThem(String key, String value) {
        ServiceInstance other = instance("c").metadata(key, value).build();
        CachedService users = watchWith(up("a"), up("b"), other);

        remove(2, Set.of("a", "b"), other);
        assertThat(ids(users)).containsExactly("a", "b", "c");

        fixture.advance(TIME_WITHIN_RETENTION.plus(RETENTION_MARGIN));
        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void massExpiryDoesNotRestoreRemovedInstance() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));
        remove(2, Set.of("a"), up("b"), up("c"), up("d"));

        pushSuspects(3, Set.of("b", "c"), down("b"), down("c"), up("d"));

        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("b", "c");
    }

    private CachedService watchWith(ServiceInstance... instances) {
        registry.setView("incarnation-1", 1, instances);
        return fixture.watchService("users");
    }

    private void expire(long revision, String... expiredIds) {
        expire(revision, List.of(), expiredIds);
    }

    private void expire(long revision, List<ServiceInstance> remainingInstances, String... expiredIds) {
        Map<String, Departure> departures =
                Stream.of(expiredIds).collect(Collectors.toMap(Function.identity(), id -> Departure.EXPIRED));
        push(view(revision, departures, Set.of(), remainingInstances.toArray(ServiceInstance[]::new)));
    }

    private void remove(long revision, Set<String> removedIds, ServiceInstance... remaining) {
        Map<String, Departure> departures =
                removedIds.stream().collect(Collectors.toMap(Function.identity(), id -> Departure.UNKNOWN));
        push(view(revision, departures, Set.of(), remaining));
    }

    private void pushSuspects(long revision, Set<String> suspects, ServiceInstance... instances) {
        push(view(revision, Map.of(), suspects, instances));
    }

    private void push(ServiceView view) {
        registry.push(registry.setView(view));
        fixture.time.runDue();
    }

    private static ServiceView view(
            long revision, Map<String, Departure> departures, Set<String> suspects, ServiceInstance... instances) {
        return ServiceView.builder("users")
                .incarnation("incarnation-1")
                .revision(revision)
                .instances(List.of(instances))
                .departures(departures)
                .suspects(suspects)
                .validator("tag-" + revision)
                .build();
    }

    private static ServiceInstance down(String id) {
        return instance(id).status(InstanceStatus.DOWN).build();
    }

    private static UnconfirmedInstances unconfirmed(CachedService users) {
        return users.balancer().snapshot().unconfirmed();
    }

    private static Map<String, InstanceStatus> statuses(CachedService users) {
        return users.balancer().snapshot().instances().stream()
                .collect(Collectors.toMap(ServiceInstance::id, ServiceInstance::status));
    }

    /** Makes successful calls until {@code id} is selected, and completes that call with the given outcome. */
    private static void call(CachedService users, String id, Outcome outcome) {
        for (int i = 0; i < 1_000; i++) {
            Selection selection = users.balancer().select(RequestContext.empty());
            if (selection.instance().id().equals(id)) {
                selection.complete(outcome);
                return;
            }
            selection.succeeded();
        }
        throw new AssertionError(id + " was never selected");
    }
}
