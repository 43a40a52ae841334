package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A registry that lists one process under several ids. */
@Tag("F79")
class DuplicateEntriesTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final ServiceInstance own = at("10.0.0.1", "own").generation(7).build();
    private final ServiceInstance stranger = at("10.0.0.1", "stranger").build();
    private final ServiceInstance other = at("10.0.0.2", "other").build();
    private long revision;

    @AfterEach
    void close() {
        fixture.close();
    }

    private static ServiceInstance.Builder at(String host, String id) {
        return ServiceInstance.named("users").id(id).host(host).port(8080);
    }

    private static ServiceInstance with(ServiceInstance instance, InstanceStatus status) {
        return instance.toBuilder().status(status).build();
    }

    private CachedService listed(ServiceInstance... instances) {
        return listed(Map.of(), Set.of(), instances);
    }

    private CachedService listed(
            Map<String, Departure> departures, Set<String> suspects, ServiceInstance... instances) {
        ServiceView view = ServiceView.builder("users")
                .incarnation("x")
                .revision(++revision)
                .instances(List.of(instances))
                .departures(departures)
                .suspects(suspects)
                .build();
        fixture.registry.push(fixture.registry.holds(view));
        return fixture.followed("users");
    }

    private static Map<String, InstanceStatus> statuses(CachedService users) {
        return users.balancer().snapshot().instances().stream()
                .collect(java.util.stream.Collectors.toMap(ServiceInstance::id, ServiceInstance::status));
    }

    @Test
    void usesNewestRegistrationAfterRestartWithNewId() {
        ServiceInstance first = at("10.0.0.1", "z").registeredAt(1).build();
        ServiceInstance second = at("10.0.0.1", "a").registeredAt(2).build();
        ServiceInstance third = at("10.0.0.1", "m").registeredAt(3).build();

        CachedService users = listed(first, second, third, other);

        assertThat(ids(users)).containsExactly("m", "other");
        assertThat(users.balancer().explain(RequestContext.empty()).toString())
                .contains("z, a address: duplicate entry");
        assertThat(ids(listed(first, second, third, own, other))).containsExactly("other", "own");
    }

    @ParameterizedTest
    @CsvSource({
        "Users-1.example, users-1.EXAMPLE, 1",
        "2001:db8:0::7, 2001:DB8::7, 1",
        "::ffff:10.0.0.1, 10.0.0.1, 1",
        "10.0.0.1, 10.0.0.11, 2"
    })
    void treatsDifferentSpellingsAsSameAddress(String one, String another, int instances) {
        assertThat(ids(listed(at(one, "a").build(), at(another, "b").build()))).hasSize(instances);
    }

    @Test
    void treatsDifferentPortsAsSeparateInstances() {
        assertThat(ids(listed(own, stranger.toBuilder().port(8081).build()))).hasSize(2);
    }

    @Test
    void prefersLiveEntryToOverdueEntry() {
        ServiceInstance overdue = with(own, InstanceStatus.DOWN);

        assertThat(statuses(listed(Map.of(), Set.of("own"), overdue, stranger, other)))
                .isEqualTo(Map.of("stranger", InstanceStatus.UP, "other", InstanceStatus.UP));
        assertThat(statuses(listed(overdue, stranger, other)))
                .as("it says so itself")
                .isEqualTo(Map.of("own", InstanceStatus.DOWN, "other", InstanceStatus.UP));
    }

    @Test
    void drainingEntryAlsoDrainsItsDuplicate() {
        assertThat(statuses(listed(with(own, InstanceStatus.DRAINING), stranger)))
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(statuses(listed(own, with(stranger, InstanceStatus.DRAINING))))
                .as("an operator has taken out the stranger's")
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(statuses(listed(own, stranger))).containsOnly(Map.entry("own", InstanceStatus.UP));
    }

    @Test
    void removedEntryHidesItsDuplicateUntilDuplicateChanges() {
        listed(own, stranger, other);

        assertThat(ids(listed(Map.of("own", Departure.DRAINED), Set.of(), stranger, other)))
                .containsExactly("other");
        fixture.advance(Duration.ofSeconds(90));
        assertThat(ids(listed(stranger, other))).containsExactly("other");

        ServiceInstance restarted = stranger.toBuilder().registeredAt(9).build();
        assertThat(ids(listed(restarted, other))).containsExactly("other", "stranger");
    }

    @Test
    void eventuallyRestoresUnchangedDuplicate() {
        listed(with(own, InstanceStatus.DRAINING), stranger);
        assertThat(ids(listed(stranger))).isEmpty();

        fixture.advance(Duration.ofMinutes(4));

        assertThat(ids(listed(stranger))).containsExactly("stranger");
    }

    @Test
    void treatsNewProcessAtSameAddressAsNewInstance() {
        ServiceInstance next = at("10.0.0.1", "next").generation(8).build();
        assertThat(statuses(listed(with(own, InstanceStatus.DRAINING), stranger, next)))
                .containsOnly(Map.entry("next", InstanceStatus.UP));
        assertThat(ids(listed(Map.of("own", Departure.DEREGISTERED), Set.of(), stranger, next)))
                .containsExactly("next");

        ServiceInstance unknown = at("10.0.0.1", "unknown").build();
        assertThat(ids(listed(Map.of("next", Departure.DRAINED), Set.of(), stranger, unknown)))
                .containsExactly("unknown");
    }

    @Test
    void keepsPossibleSuccessorOfForeignEntryWithoutTimestamp() {
        ServiceInstance next = at("10.0.0.1", "next").build();
        listed(with(stranger, InstanceStatus.DRAINING), other);
        listed(with(stranger, InstanceStatus.DRAINING), next, other);

        assertThat(ids(listed(next, other))).containsExactly("next", "other");
    }

    @Test
    void expiredOrForeignEntryDoesNotHideDuplicates() {
        listed(own, stranger, other);

        assertThat(ids(listed(Map.of("own", Departure.EXPIRED), Set.of(), stranger, other)))
                .containsExactly("other", "stranger");
        listed(own, stranger, other);
        assertThat(ids(listed(Map.of("stranger", Departure.DEREGISTERED), Set.of(), own, other)))
                .containsExactly("other", "own");
    }

    @ParameterizedTest
    @EnumSource(names = {"STARTING", "DRAINING", "DOWN"})
    void addressOfAnOlderReplicaIsALastResort(InstanceStatus status) {
        ServiceInstance newer = with(replica(8), status);

        assertThat(statuses(listed(own, newer))).containsOnly(Map.entry("own", InstanceStatus.UP));
        assertThat(picks(listed(own, newer, other))).containsOnly("other");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "64,"})
    void lastResortIsMarkedIfItsMetadataHasRoom(int entries, @Nullable String mark) {
        ServiceInstance.Builder older = own.toBuilder();
        IntStream.range(0, entries).forEach(i -> older.metadata("key-" + i, "value"));

        CachedService users = listed(older.build(), with(replica(8), InstanceStatus.STARTING), other);

        ServiceInstance shown = users.balancer().snapshot().instances().get(0);
        assertThat(shown.status()).isEqualTo(InstanceStatus.DRAINING);
        assertThat(shown.metadata(Metadata.LAST_RESORT)).isEqualTo(mark);
    }

    @Test
    void lastResortServesRequestsWhoseRouteAllowsNoOtherAddress() {
        fixture.policies.put(
                "users",
                ServicePolicy.builder().require(Subset.metadata("pool").is("a")).build());
        ServiceInstance older = own.toBuilder().metadata("pool", "a").build();

        assertThat(picks(listed(older, with(replica(8), InstanceStatus.STARTING), other)))
                .containsOnly("own");
    }

    @Test
    void olderReplicaIsALastResortAfterTheNewestHasLeft() {
        listed(own, replica(8));

        assertThat(statuses(listed(Map.of("replica-8", Departure.DRAINED), Set.of(), own)))
                .containsOnly(Map.entry("own", InstanceStatus.UP));
        assertThat(picks(listed(own, other))).containsOnly("other");
    }

    @Test
    void overdueEntryIsNoLastResort() {
        assertThat(statuses(listed(Map.of(), Set.of("own"), own, with(replica(8), InstanceStatus.STARTING))))
                .containsOnly(Map.entry("replica-8", InstanceStatus.STARTING));
    }

    @Test
    void addressIsSharedAfterFiveMinutesAndUntilOneEntryRemains() {
        ServiceInstance draining = with(replica(8), InstanceStatus.DRAINING);
        listed(own, replica(8), other);
        fixture.advance(Duration.ofSeconds(290));
        assertThat(picks(listed(own, draining, other))).containsOnly("other");

        fixture.advance(Duration.ofSeconds(10));
        assertThat(picks(listed(own, draining, other))).containsOnly("own", "other");
        assertThat(picks(listed(own, with(replica(9), InstanceStatus.STARTING), other)))
                .containsOnly("own", "other");
        assertThat(picks(listed(Map.of("replica-9", Departure.DEREGISTERED), Set.of(), own, other)))
                .containsOnly("own", "other");

        assertThat(picks(listed(own, with(replica(10), InstanceStatus.STARTING), other)))
                .containsOnly("other");
    }

    @Test
    void twoForeignEntriesShareAnAddressAfterFiveMinutes() {
        ServiceInstance second = at("10.0.0.1", "second").build();
        listed(stranger, second, other);
        fixture.advance(Duration.ofMinutes(5));

        assertThat(picks(listed(stranger, with(second, InstanceStatus.DRAINING), other)))
                .containsOnly("stranger", "other");
    }

    @Test
    void drainsBothEntriesOfProcessRegardlessOfUptime() {
        listed(own, stranger);
        fixture.advance(Duration.ofMinutes(10));

        assertThat(statuses(listed(with(own, InstanceStatus.DRAINING), stranger)))
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(ids(listed(stranger))).isEmpty();
    }

    @Test
    void zeroWeightReplicaDoesNotDisableSharedAddress() {
        listed(own, replica(8), other);
        fixture.advance(Duration.ofMinutes(5));

        assertThat(picks(listed(own, replica(8).toBuilder().weight(0).build(), other)))
                .containsOnly("own", "other");
    }

    private static ServiceInstance replica(int generation) {
        return at("10.0.0.1", "replica-" + generation).generation(generation).build();
    }

    /** Returns the ids that get calls. */
    private static Set<String> picks(CachedService users) {
        Set<String> picked = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            Selection selection = users.balancer().select(RequestContext.empty());
            picked.add(selection.instance().id());
            selection.complete(Outcome.SUCCESS);
        }
        return picked;
    }
}
