package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.draining;
import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which removals take effect when a registry suddenly lists fewer instances. */
class RegistryLossTest {
    private static final Duration TIME_WITHIN_RETENTION = DiscoveryFixture.RETENTION.minusSeconds(2);
    private static final Duration RETENTION_MARGIN = Duration.ofSeconds(3);

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    /** Fault: A failing registry returns an empty list, and callers discard all their instances (nacos#10209). */
    @Test
    void emptyListOfANewIncarnationRetainsInstances() {
        CachedService users = watchWith(up("a"));

        registry.setAndPush("incarnation-2", 0);

        assertThat(ids(users)).containsExactly("a");
        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("a");
        assertThat(users.balancer().choose().id()).isEqualTo("a");
    }

    @Test
    void retainsInstancesIfAllDisappearTogether() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        registry.setAndPush("incarnation-1", 2);

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    void pulledEmptyListRetainsInstances() {
        registry.pushEnabled = false;
        CachedService users = watchWith(up("a"), up("b"));

        registry.setView("incarnation-2", 0);
        fixture.advance(Duration.ofSeconds(6));

        assertThat(registry.fetches).hasSizeGreaterThan(1);
        assertThat(users.retainedInstances()).hasSize(2);
    }

    /** Fault: The protection against empty lists never expires, so callers keep trying dead instances (dubbo#9623). */
    @Test
    void endsRetentionAtTimeLimit() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);
        fixture.advance(Duration.ofSeconds(15));
        registry.setAndPush("incarnation-3", 0);
        registry.setAndPush("incarnation-3", 1);
        fixture.advance(Duration.ofSeconds(13));
        assertThat(ids(users)).containsExactly("a", "b");

        fixture.advance(RETENTION_MARGIN);

        assertThat(ids(users)).isEmpty();
        assertThat(users.retainedInstances()).isEmpty();
    }

    @Test
    void appliesRetentionLimitPerInstance() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0, up("b"));
        fixture.advance(Duration.ofSeconds(15));
        registry.setAndPush("incarnation-3", 0);
        fixture.advance(Duration.ofSeconds(14));
        assertThat(ids(users)).containsExactly("a", "b");

        fixture.advance(RETENTION_MARGIN);

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void pausesRetentionTimerWhileRegistryIsUnreachable() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);
        registry.startOutage();

        fixture.advance(Duration.ofHours(1));

        assertThat(ids(users)).containsExactly("a", "b");
        assertThat(users.retainedInstances()).hasSize(2);
    }

    @Test
    void resumesRetentionTimerWhenRegistryReturns() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);
        fixture.advance(Duration.ofSeconds(1));
        registry.startOutage();
        fixture.advance(Duration.ofMinutes(5));
        registry.endOutage();

        fixture.advance(TIME_WITHIN_RETENTION);
        assertThat(ids(users)).containsExactly("a", "b");

        registry.setAndPush("incarnation-2", 1, up("b"));
        fixture.advance(Duration.ofSeconds(10));
        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void crashLoopRemovesNoInstance() {
        CachedService users = watchWith(up("a"), up("b"));

        for (int incarnation = 2; incarnation < 7; incarnation++) {
            registry.endOutage();
            fixture.advance(Duration.ofSeconds(5));
            registry.setAndPush("incarnation-" + incarnation, 0);
            registry.startOutage();
            fixture.advance(Duration.ofSeconds(60));
        }

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    void accumulatesRetentionTimeAcrossOutages() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);

        for (int outage = 0; outage < 4; outage++) {
            fixture.advance(Duration.ofSeconds(12));
            registry.startOutage();
            fixture.advance(Duration.ofSeconds(60));
            registry.endOutage();
        }

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void removesLastInstanceImmediatelyIfItDeregisters() {
        CachedService users = watchWith(up("a"));

        registry.setAndPush("incarnation-1", 2);

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void removesFleetImmediatelyIfItDrainedFirst() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-1", 2, draining("a"), draining("b"));

        registry.setAndPush("incarnation-1", 3);

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void removesFewOfManyInstancesImmediately() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        registry.setAndPush("incarnation-1", 2, up("c"));

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void keepsRetainedInstancesWhileOthersReturnOneByOne() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        registry.setAndPush("incarnation-2", 1, instance("b").version("2.0").build());

        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(users.retainedInstances()).extracting(ServiceInstance::id).containsExactly("a", "c");
        assertThat(users.balancer().snapshot().instances())
                .filteredOn(i -> i.id().equals("b"))
                .extracting(ServiceInstance::version)
                .containsExactly("2.0");

        fixture.advance(TIME_WITHIN_RETENTION.plus(RETENTION_MARGIN));

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void removesReturnedInstanceNormally() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 1, up("a"));
        registry.setAndPush("incarnation-2", 2, up("a"), up("b"));

        registry.setAndPush("incarnation-2", 3, up("b"));

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void replacesRetainedInstanceWithNewInstanceAtSameAddress() {
        CachedService users = watchWith(up("a"), up("b"));
        registry.setAndPush("incarnation-2", 0);
        ServiceInstance successor = up("a").toBuilder().id("a-restarted").build();

        registry.setAndPush("incarnation-2", 1, successor);

        assertThat(ids(users)).containsExactly("a-restarted", "b");
    }

    @Test
    void instancesThatWereDrainingAreNotRetained() {
        CachedService users = watchWith(up("a"), draining("b"));

        registry.setAndPush("incarnation-2", 0);

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void protectionCanBeDisabled() {
        try (DiscoveryFixture noRetention = new DiscoveryFixture(1, Duration.ZERO)) {
            noRetention.registry.setView("incarnation-1", 1, up("a"), up("b"));
            CachedService users = noRetention.watchService("users");

            noRetention.registry.setAndPush("incarnation-2", 0);

            assertThat(ids(users)).isEmpty();
        }
    }

    private CachedService watchWith(ServiceInstance... instances) {
        registry.setView("incarnation-1", 1, instances);
        return fixture.watchService("users");
    }

    @Test
    void preservesInstancesWhoseLeasesExpireOneByOne() {
        CachedService users = watchWith(up("a"), up("b"), up("c"), up("d"));

        pushExpiry(2, List.of("a"), up("b"), up("c"), up("d"));
        assertThat(ids(users)).containsExactly("b", "c", "d");
        pushExpiry(3, List.of("a", "b"), up("c"), up("d"));
        assertThat(ids(users)).containsExactly("c", "d");
        pushExpiry(4, List.of("a", "b", "c"), up("d"));
        pushExpiry(5, List.of("a", "b", "c", "d"));

        assertThat(ids(users)).containsExactly("a", "b", "c", "d");
        assertThat(users.retainedInstances()).hasSize(4);
    }

    @Test
    void preservesInstanceIfExpiryIsReportedLater() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of("a"), up("c"));
        assertThat(ids(users)).containsExactly("c");

        pushExpiry(3, List.of("a", "b"), up("c"));

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    void preservesInstanceThatExpiredBeforeOthers() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of("a"), up("b"), up("c"));
        assertThat(ids(users)).containsExactly("b", "c");

        pushExpiry(3, List.of("a", "b", "c"));

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    void preservesEarlyExpiredInstanceIfOtherExpiriesAreReportedLater() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of("a"), up("b"), up("c"));
        pushExpiry(3, List.of("a"));
        assertThat(ids(users)).containsExactly("b", "c");

        pushExpiry(4, List.of("a", "b", "c"));

        assertThat(ids(users)).containsExactly("a", "b", "c");
    }

    @Test
    void dropsInstancesIfRemovalIsReportedLater() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of());
        assertThat(ids(users)).containsExactly("a", "b", "c");

        registry.push(registry.setView(view(3, Map.of("a", Departure.DEREGISTERED, "b", Departure.DRAINED))));
        fixture.time.runDue();

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void preservationEndsWhenMostAreBack() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of("a", "b"), up("c"));
        assertThat(ids(users)).containsExactly("a", "b", "c");

        pushExpiry(3, List.of("a"), up("b"), up("c"));

        assertThat(ids(users)).containsExactly("b", "c");
    }

    @Test
    void preservationIsBounded() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));
        pushExpiry(2, List.of("a", "b", "c"));
        fixture.advance(TIME_WITHIN_RETENTION);
        assertThat(ids(users)).containsExactly("a", "b", "c");

        fixture.advance(RETENTION_MARGIN);

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void removedFleetIsNotRetained() {
        CachedService users = watchWith(up("a"), up("b"));

        registry.push(registry.setView(view(2, Map.of("a", Departure.DEREGISTERED, "b", Departure.DRAINED))));
        fixture.time.runDue();

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void dropsInstanceThatLeftAlongsideRemovedInstances() {
        CachedService users = watchWith(up("a"), up("b"), up("c"));

        registry.push(registry.setView(view(2, Map.of("a", Departure.DEREGISTERED, "b", Departure.DRAINED))));
        fixture.time.runDue();

        assertThat(ids(users)).isEmpty();
    }

    private void pushExpiry(long revision, List<String> expiredIds, ServiceInstance... remainingInstances) {
        Map<String, Departure> departures = new HashMap<>();
        expiredIds.forEach(id -> departures.put(id, Departure.EXPIRED));
        registry.push(registry.setView(view(revision, departures, remainingInstances)));
        fixture.time.runDue();
    }

    private static ServiceView view(long revision, Map<String, Departure> departures, ServiceInstance... instances) {
        return view(revision, departures, Set.of(), instances);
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
}
