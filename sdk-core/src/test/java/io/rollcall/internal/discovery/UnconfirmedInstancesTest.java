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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests instances whose heartbeats the registry has missed: their listing, and the effect of a refused connection. */
class UnconfirmedInstancesTest {
    private static final Duration JUST_WITHIN = DiscoveryFixture.PROTECTION.minusSeconds(2);
    private static final Duration BEYOND = Duration.ofSeconds(3);

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final WatchedRegistry registry = fixture.registry;

    @Test
    @Tag("F36")
    void refusedConnectionDropsARetainedInstance() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");
        assertThat(ids(users)).containsExactly("a", "b", "c", "d");

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "c", "d");
        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("a", "c");
        assertThat(users.balancer().snapshot().unconfirmed())
                .isEqualTo(new UnconfirmedInstances(Set.of("a", "c"), Set.of(), Set.of("b")));
    }

    @Test
    @Tag("F36")
    void refusedConnectionDropsAnInstanceLostInARestart() {
        CachedService users = followedWith(up("a"), up("b"));
        registry.pushes("incarnation-2", 0);

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPIRED", "UNKNOWN"})
    void retainsOnlyUsableInstanceIfInstancesOfWeightZeroReturn(Departure reason) {
        ServiceInstance standby = DiscoveryFixture.instance("standby").weight(0).build();
        CachedService users = followedWith(up("a"), standby);
        push(view(2, Map.of("a", reason, "standby", reason), Set.of()));

        push(view(3, Map.of("a", reason), Set.of(), standby));
        fixture.advance(JUST_WITHIN);
        assertThat(ids(users)).containsExactly("a", "standby");

        fixture.advance(BEYOND);
        assertThat(ids(users)).containsExactly("standby");
    }

    @Test
    void endsRetentionIfReturnedInstanceGetsWeight() {
        ServiceInstance standby = DiscoveryFixture.instance("standby").weight(0).build();
        CachedService users = followedWith(up("a"), standby);
        expire(2, "a", "standby");
        expire(3, List.of(standby), "a");

        expire(4, List.of(up("standby")), "a");

        assertThat(ids(users)).containsExactly("standby");
    }

    @Test
    void dropsManyUnreachableInstancesTogether() {
        CachedService users =
                followedWith(IntStream.range(0, 300).mapToObj(i -> up("i" + i)).toArray(ServiceInstance[]::new));
        registry.pushes("incarnation-2", 0);
        fixture.events.clear();

        users.balancer().snapshot().instances().stream()
                .limit(200)
                .forEach(dead -> users.balancer()
                        .select(RequestContext.empty(), dead)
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
    @Tag("F36")
    void deadInstancesDoNotEndPreservation() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");

        call(users, "a", Outcome.CONNECTION_REFUSED);
        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("c", "d");
    }

    @ParameterizedTest
    @EnumSource(
            value = Outcome.class,
            names = {"UNREACHABLE", "CONNECTION_ERROR", "TIMEOUT", "GATEWAY_ERROR", "SERVER_ERROR"})
    @Tag("F36")
    void otherFailuresDropNoInstance(Outcome outcome) {
        CachedService users = followedWith(up("a"), up("b"));
        expire(2, "a", "b");

        call(users, "b", outcome);

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    @Tag("F36")
    void refusedConnectionDoesNotDropConfirmedInstance() {
        CachedService users = followedWith(up("a"), up("b"));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    @Tag("F36")
    void restoresDroppedInstanceWhenRegistryConfirmsIt() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));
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
    @Tag("F36")
    void refusedConnectionDropsASuspect() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        suspect(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("a", "b", "c"), Set.of()));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(ids(users)).containsExactly("a", "c");
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("a", "c"), Set.of("b")));
        suspect(3, Set.of("b", "c"), up("a"), up("b"), up("c"));
        assertThat(ids(users)).as("still not heard from").containsExactly("a", "c");

        suspect(4, Set.of(), up("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(unconfirmed(users)).isEqualTo(UnconfirmedInstances.NONE);
    }

    @ParameterizedTest
    @CsvSource({"7, 10.0.0.1", "0, 10.0.0.2"})
    @Tag("F36")
    void successorOfADroppedSuspectIsServed(long generation, String host) {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        suspect(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        call(users, "b", Outcome.CONNECTION_REFUSED);

        ServiceInstance successor =
                instance("b").generation(generation).host(host).build();
        suspect(3, Set.of("a", "b", "c"), up("a"), successor, up("c"));

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    @Tag("F36")
    void lateRefusalChangesNothing() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        fixture.discovery.onConnectionRefused(up("b"));
        suspect(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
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
    @Tag("F36")
    void reportsOnlyUnconfirmedInstancesAsDropped() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));
        expire(2, List.of(up("d")), "a", "b", "c");
        call(users, "b", Outcome.CONNECTION_REFUSED);

        push(view(3, Map.of("b", Departure.EXPIRED), Set.of("d"), up("a"), up("c"), up("d")));

        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of(), Set.of("d"), Set.of()));
    }

    @Test
    @Tag("F36")
    void droppedSuspectIsNotRetained() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        suspect(2, Set.of("a", "b", "c"), up("a"), up("b"), up("c"));
        call(users, "b", Outcome.CONNECTION_REFUSED);

        expire(3, "a", "b", "c");

        assertThat(ids(users)).containsExactly("a", "c");
    }

    @Test
    @Tag("F36")
    void fleetThatIsListedAsExpiredIsServed() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));

        suspect(2, Set.of("a"), down("a"), up("b"), up("c"), up("d"));
        assertThat(statuses(users)).containsEntry("a", InstanceStatus.DOWN);
        suspect(3, Set.of("a", "b", "c"), down("a"), down("b"), down("c"), up("d"));
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.UP);
        suspect(4, Set.of("a", "b", "c", "d"), down("a"), down("b"), down("c"), down("d"));

        assertThat(statuses(users).values()).hasSize(4).containsOnly(InstanceStatus.UP);
        assertThat(users.retainedInstances()).hasSize(4);

        suspect(5, Set.of("a"), down("a"), up("b"), up("c"), up("d"));
        assertThat(statuses(users)).containsEntry("a", InstanceStatus.DOWN);
        assertThat(users.retainedInstances()).isEmpty();
    }

    @Test
    @Tag("F36")
    void expiredInstancesAreServedThoughTheyAreRemoved() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        suspect(2, Set.of("a", "b", "c"), down("a"), down("b"), down("c"));
        assertThat(statuses(users).values()).hasSize(3).containsOnly(InstanceStatus.UP);

        suspect(3, Set.of("b"), down("b"), down("c"));

        assertThat(statuses(users))
                .isEqualTo(Map.of("a", InstanceStatus.UP, "b", InstanceStatus.UP, "c", InstanceStatus.DOWN));
    }

    @Test
    @Tag("F36")
    void endsProtectionOfListedInstancesAtTimeLimit() {
        CachedService users = followedWith(up("a"), up("b"));
        suspect(2, Set.of("a", "b"), down("a"), down("b"));
        fixture.advance(JUST_WITHIN);
        suspect(3, Set.of("a", "b"), down("a"), down("b"));
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.UP);

        fixture.advance(BEYOND);
        assertThat(statuses(users).values()).containsOnly(InstanceStatus.DOWN);
        suspect(4, Set.of("a", "b"), down("a"), down("b"));

        assertThat(statuses(users).values()).hasSize(2).containsOnly(InstanceStatus.DOWN);
        assertThat(users.retainedInstances()).isEmpty();
    }

    @Test
    @Tag("F36")
    void doesNotTreatListedExpiredInstanceAsLost() {
        CachedService users = followedWith(up("a"), up("b"));

        push(view(1, Map.of(), Set.of("a"), down("a"), up("b")).toBuilder()
                .incarnation("incarnation-2")
                .build());

        assertThat(statuses(users)).isEqualTo(Map.of("a", InstanceStatus.DOWN, "b", InstanceStatus.UP));
    }

    @Test
    @Tag("F36")
    void newCallerAlsoUsesExpiredInstances() {
        registry.holds(view(1, Map.of(), Set.of("a", "b"), down("a"), down("b")));

        CachedService users = fixture.followed("users");

        assertThat(statuses(users).values()).hasSize(2).containsOnly(InstanceStatus.UP);
    }

    @Test
    @Tag("F36")
    void refusedConnectionMakesAListedInstanceDown() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));
        suspect(2, Set.of("a", "b", "c"), down("a"), down("b"), down("c"));

        call(users, "b", Outcome.CONNECTION_REFUSED);

        assertThat(statuses(users)).containsEntry("b", InstanceStatus.DOWN).containsEntry("a", InstanceStatus.UP);
        assertThat(unconfirmed(users)).isEqualTo(new UnconfirmedInstances(Set.of("a", "c"), Set.of(), Set.of("b")));
    }

    @Test
    @Tag("F36")
    void protectionCanBeDisabled() {
        try (DiscoveryFixture trusting = new DiscoveryFixture(1, Duration.ZERO)) {
            trusting.registry.holds("incarnation-1", 1, up("a"), up("b"));
            CachedService users = trusting.followed("users");

            trusting.registry.push(view(2, Map.of(), Set.of("a", "b"), down("a"), down("b")));

            assertThat(statuses(users).values()).containsOnly(InstanceStatus.DOWN);
        }
    }

    @Test
    @Tag("F36")
    void notifiesListenersOfUnconfirmedAndDroppedInstances() {
        CachedService users = followedWith(up("a"), up("b"));
        UnconfirmedInstances two = new UnconfirmedInstances(Set.of("a", "b"), Set.of(), Set.of());
        UnconfirmedInstances one = new UnconfirmedInstances(Set.of("a"), Set.of(), Set.of("b"));

        expire(2, "a", "b");
        call(users, "b", Outcome.CONNECTION_REFUSED);
        fixture.time.runDue();
        fixture.advance(JUST_WITHIN.plus(BEYOND));

        assertThat(fixture.retentions)
                .containsExactly(
                        new UnconfirmedChangedEvent("users", UnconfirmedInstances.NONE, two),
                        new UnconfirmedChangedEvent("users", two, one),
                        new UnconfirmedChangedEvent("users", one, UnconfirmedInstances.NONE));
    }

    @Test
    void removedInstancesStayRemovedWhileAnotherIsUp() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));

        remove(2, Set.of("a"), up("b"), up("c"));
        remove(3, Set.of("a", "b"), up("c"));

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void retainsRemovedInstancesOnlyWhileNoneIsUp() {
        CachedService users = followedWith(up("a"), up("b"), up("c"));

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
        CachedService users = followedWith(up("a"), up("b"), other);

        remove(2, Set.of("a", "b"), other);
        assertThat(ids(users)).containsExactly("a", "b", "c");

        fixture.advance(JUST_WITHIN.plus(BEYOND));
        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void massExpiryDoesNotRestoreRemovedInstance() {
        CachedService users = followedWith(up("a"), up("b"), up("c"), up("d"));
        remove(2, Set.of("a"), up("b"), up("c"), up("d"));

        suspect(3, Set.of("b", "c"), down("b"), down("c"), up("d"));

        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("b", "c");
    }

    private CachedService followedWith(ServiceInstance... instances) {
        registry.holds("incarnation-1", 1, instances);
        return fixture.followed("users");
    }

    private void expire(long revision, String... expired) {
        expire(revision, List.of(), expired);
    }

    private void expire(long revision, List<ServiceInstance> left, String... expired) {
        Map<String, Departure> departures =
                Stream.of(expired).collect(Collectors.toMap(Function.identity(), id -> Departure.EXPIRED));
        push(view(revision, departures, Set.of(), left.toArray(ServiceInstance[]::new)));
    }

    private void remove(long revision, Set<String> removed, ServiceInstance... remaining) {
        Map<String, Departure> departures =
                removed.stream().collect(Collectors.toMap(Function.identity(), id -> Departure.UNKNOWN));
        push(view(revision, departures, Set.of(), remaining));
    }

    private void suspect(long revision, Set<String> suspects, ServiceInstance... instances) {
        push(view(revision, Map.of(), suspects, instances));
    }

    private void push(ServiceView view) {
        registry.push(registry.holds(view));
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
