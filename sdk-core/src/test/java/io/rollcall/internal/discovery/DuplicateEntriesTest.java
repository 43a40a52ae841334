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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A registry that lists one process under several ids. */
class DuplicateEntriesTest {
    @AutoClose
    private final DiscoveryFixture fixture = new DiscoveryFixture();

    private final ServiceInstance sdkEntry =
            entryAt("10.0.0.1", "own").generation(7).build();
    private final ServiceInstance foreignEntry = entryAt("10.0.0.1", "stranger").build();
    private final ServiceInstance otherHost = entryAt("10.0.0.2", "other").build();
    private long revision;

    private static ServiceInstance.Builder entryAt(String host, String id) {
        return ServiceInstance.named("users").id(id).host(host).port(8080);
    }

    private static ServiceInstance withStatus(ServiceInstance instance, InstanceStatus status) {
        return instance.toBuilder().status(status).build();
    }

    private CachedService publish(ServiceInstance... instances) {
        return publish(Map.of(), Set.of(), instances);
    }

    private CachedService publish(
            Map<String, Departure> departures, Set<String> suspects, ServiceInstance... instances) {
        ServiceView view = ServiceView.builder("users")
                .incarnation("x")
                .revision(++revision)
                .instances(List.of(instances))
                .departures(departures)
                .suspects(suspects)
                .build();
        fixture.registry.push(fixture.registry.setView(view));
        return fixture.watchService("users");
    }

    private static Map<String, InstanceStatus> statuses(CachedService users) {
        return users.balancer().snapshot().instances().stream()
                .collect(java.util.stream.Collectors.toMap(ServiceInstance::id, ServiceInstance::status));
    }

    @Test
    void usesNewestRegistrationAfterRestartWithNewId() {
        ServiceInstance first = entryAt("10.0.0.1", "z").registeredAt(1).build();
        ServiceInstance second = entryAt("10.0.0.1", "a").registeredAt(2).build();
        ServiceInstance third = entryAt("10.0.0.1", "m").registeredAt(3).build();

        CachedService users = publish(first, second, third, otherHost);

        assertThat(ids(users)).containsExactly("m", "other");
        assertThat(users.balancer().explain(RequestContext.empty()).toString())
                .contains("z, a address: duplicate entry");
        assertThat(ids(publish(first, second, third, sdkEntry, otherHost))).containsExactly("other", "own");
    }

    @ParameterizedTest
    @CsvSource({
        "Users-1.example, users-1.EXAMPLE, 1",
        "2001:db8:0::7, 2001:DB8::7, 1",
        "::ffff:10.0.0.1, 10.0.0.1, 1",
        "10.0.0.1, 10.0.0.11, 2"
    })
    void treatsDifferentSpellingsAsSameAddress(String firstHost, String secondHost, int instances) {
        assertThat(ids(publish(
                        entryAt(firstHost, "a").build(),
                        entryAt(secondHost, "b").build())))
                .hasSize(instances);
    }

    @Test
    void treatsDifferentPortsAsSeparateInstances() {
        assertThat(ids(publish(sdkEntry, foreignEntry.toBuilder().port(8081).build())))
                .hasSize(2);
    }

    @Test
    void prefersLiveEntryToOverdueEntry() {
        ServiceInstance overdueEntry = withStatus(sdkEntry, InstanceStatus.DOWN);

        assertThat(statuses(publish(Map.of(), Set.of("own"), overdueEntry, foreignEntry, otherHost)))
                .isEqualTo(Map.of("stranger", InstanceStatus.UP, "other", InstanceStatus.UP));
        assertThat(statuses(publish(overdueEntry, foreignEntry, otherHost)))
                .as("it says so itself")
                .isEqualTo(Map.of("own", InstanceStatus.DOWN, "other", InstanceStatus.UP));
    }

    @Test
    void drainingEntryAlsoDrainsItsDuplicate() {
        assertThat(statuses(publish(withStatus(sdkEntry, InstanceStatus.DRAINING), foreignEntry)))
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(statuses(publish(sdkEntry, withStatus(foreignEntry, InstanceStatus.DRAINING))))
                .as("an operator has taken out the stranger's")
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(statuses(publish(sdkEntry, foreignEntry))).containsOnly(Map.entry("own", InstanceStatus.UP));
    }

    @Test
    void removedEntryHidesItsDuplicateUntilDuplicateChanges() {
        publish(sdkEntry, foreignEntry, otherHost);

        assertThat(ids(publish(Map.of("own", Departure.DRAINED), Set.of(), foreignEntry, otherHost)))
                .containsExactly("other");
        fixture.advance(Duration.ofSeconds(90));
        assertThat(ids(publish(foreignEntry, otherHost))).containsExactly("other");

        ServiceInstance restartedEntry =
                foreignEntry.toBuilder().registeredAt(9).build();
        assertThat(ids(publish(restartedEntry, otherHost))).containsExactly("other", "stranger");
    }

    @Test
    void eventuallyRestoresUnchangedDuplicate() {
        publish(withStatus(sdkEntry, InstanceStatus.DRAINING), foreignEntry);
        assertThat(ids(publish(foreignEntry))).isEmpty();

        fixture.advance(Duration.ofMinutes(4));

        assertThat(ids(publish(foreignEntry))).containsExactly("stranger");
    }

    @Test
    void treatsNewProcessAtSameAddressAsNewInstance() {
        ServiceInstance successor = entryAt("10.0.0.1", "next").generation(8).build();
        assertThat(statuses(publish(withStatus(sdkEntry, InstanceStatus.DRAINING), foreignEntry, successor)))
                .containsOnly(Map.entry("next", InstanceStatus.UP));
        assertThat(ids(publish(Map.of("own", Departure.DEREGISTERED), Set.of(), foreignEntry, successor)))
                .containsExactly("next");

        ServiceInstance newEntry = entryAt("10.0.0.1", "unknown").build();
        assertThat(ids(publish(Map.of("next", Departure.DRAINED), Set.of(), foreignEntry, newEntry)))
                .containsExactly("unknown");
    }

    @Test
    void keepsPossibleSuccessorOfForeignEntryWithoutTimestamp() {
        ServiceInstance successor = entryAt("10.0.0.1", "next").build();
        publish(withStatus(foreignEntry, InstanceStatus.DRAINING), otherHost);
        publish(withStatus(foreignEntry, InstanceStatus.DRAINING), successor, otherHost);

        assertThat(ids(publish(successor, otherHost))).containsExactly("next", "other");
    }

    @Test
    void expiredOrForeignEntryDoesNotHideDuplicates() {
        publish(sdkEntry, foreignEntry, otherHost);

        assertThat(ids(publish(Map.of("own", Departure.EXPIRED), Set.of(), foreignEntry, otherHost)))
                .containsExactly("other", "stranger");
        publish(sdkEntry, foreignEntry, otherHost);
        assertThat(ids(publish(Map.of("stranger", Departure.DEREGISTERED), Set.of(), sdkEntry, otherHost)))
                .containsExactly("other", "own");
    }

    @ParameterizedTest
    @EnumSource(names = {"STARTING", "DRAINING", "DOWN"})
    void addressOfAnOlderReplicaIsALastResort(InstanceStatus status) {
        ServiceInstance newerReplica = withStatus(replica(8), status);

        assertThat(statuses(publish(sdkEntry, newerReplica))).containsOnly(Map.entry("own", InstanceStatus.UP));
        assertThat(picks(publish(sdkEntry, newerReplica, otherHost))).containsOnly("other");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "64,"})
    void lastResortIsMarkedIfItsMetadataHasRoom(int entries, @Nullable String mark) {
        ServiceInstance.Builder olderReplica = sdkEntry.toBuilder();
        IntStream.range(0, entries).forEach(i -> olderReplica.metadata("key-" + i, "value"));

        CachedService users = publish(olderReplica.build(), withStatus(replica(8), InstanceStatus.STARTING), otherHost);

        ServiceInstance cachedInstance = users.balancer().snapshot().instances().get(0);
        assertThat(cachedInstance.status()).isEqualTo(InstanceStatus.DRAINING);
        assertThat(cachedInstance.metadata(Metadata.LAST_RESORT)).isEqualTo(mark);
    }

    @Test
    void lastResortServesRequestsWhoseRouteAllowsNoOtherAddress() {
        fixture.policies.put(
                "users",
                ServicePolicy.builder().require(Subset.metadata("pool").is("a")).build());
        ServiceInstance olderReplica =
                sdkEntry.toBuilder().metadata("pool", "a").build();

        assertThat(picks(publish(olderReplica, withStatus(replica(8), InstanceStatus.STARTING), otherHost)))
                .containsOnly("own");
    }

    @Test
    void olderReplicaIsALastResortAfterTheNewestHasLeft() {
        publish(sdkEntry, replica(8));

        assertThat(statuses(publish(Map.of("replica-8", Departure.DRAINED), Set.of(), sdkEntry)))
                .containsOnly(Map.entry("own", InstanceStatus.UP));
        assertThat(picks(publish(sdkEntry, otherHost))).containsOnly("other");
    }

    @Test
    void overdueEntryIsNoLastResort() {
        assertThat(statuses(
                        publish(Map.of(), Set.of("own"), sdkEntry, withStatus(replica(8), InstanceStatus.STARTING))))
                .containsOnly(Map.entry("replica-8", InstanceStatus.STARTING));
    }

    @Test
    void addressIsSharedAfterFiveMinutesAndUntilOneEntryRemains() {
        ServiceInstance drainingReplica = withStatus(replica(8), InstanceStatus.DRAINING);
        publish(sdkEntry, replica(8), otherHost);
        fixture.advance(Duration.ofSeconds(290));
        assertThat(picks(publish(sdkEntry, drainingReplica, otherHost))).containsOnly("other");

        fixture.advance(Duration.ofSeconds(10));
        assertThat(picks(publish(sdkEntry, drainingReplica, otherHost))).containsOnly("own", "other");
        assertThat(picks(publish(sdkEntry, withStatus(replica(9), InstanceStatus.STARTING), otherHost)))
                .containsOnly("own", "other");
        assertThat(picks(publish(Map.of("replica-9", Departure.DEREGISTERED), Set.of(), sdkEntry, otherHost)))
                .containsOnly("own", "other");

        assertThat(picks(publish(sdkEntry, withStatus(replica(10), InstanceStatus.STARTING), otherHost)))
                .containsOnly("other");
    }

    @Test
    void twoForeignEntriesShareAnAddressAfterFiveMinutes() {
        ServiceInstance second = entryAt("10.0.0.1", "second").build();
        publish(foreignEntry, second, otherHost);
        fixture.advance(Duration.ofMinutes(5));

        assertThat(picks(publish(foreignEntry, withStatus(second, InstanceStatus.DRAINING), otherHost)))
                .containsOnly("stranger", "other");
    }

    @Test
    void drainsBothEntriesOfProcessRegardlessOfUptime() {
        publish(sdkEntry, foreignEntry);
        fixture.advance(Duration.ofMinutes(10));

        assertThat(statuses(publish(withStatus(sdkEntry, InstanceStatus.DRAINING), foreignEntry)))
                .containsOnly(Map.entry("own", InstanceStatus.DRAINING));
        assertThat(ids(publish(foreignEntry))).isEmpty();
    }

    @Test
    void zeroWeightReplicaDoesNotDisableSharedAddress() {
        publish(sdkEntry, replica(8), otherHost);
        fixture.advance(Duration.ofMinutes(5));

        assertThat(picks(publish(sdkEntry, replica(8).toBuilder().weight(0).build(), otherHost)))
                .containsOnly("own", "other");
    }

    private static ServiceInstance replica(int generation) {
        return entryAt("10.0.0.1", "replica-" + generation)
                .generation(generation)
                .build();
    }

    /** Returns the ids that get calls. */
    private static Set<String> picks(CachedService users) {
        Set<String> pickedIds = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            Selection selection = users.balancer().select(RequestContext.empty());
            pickedIds.add(selection.instance().id());
            selection.complete(Outcome.SUCCESS);
        }
        return pickedIds;
    }
}
