package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.draining;
import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.testing.VirtualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a caller that starts from a stored list, and whose registry returns without revealing a data loss. */
class StoredListRetentionTest {
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(6);

    @TempDir
    Path directory;

    private final VirtualScheduler time = new VirtualScheduler();
    private @Nullable String incarnation = "0";
    private DiscoveryFixture caller;
    private CachedService users;

    @Test
    void restartedCallerRetainsInstancesLikeRunningCaller() {
        DiscoveryFixture runningCaller = new DiscoveryFixture(time, directory);
        runningCaller.registry.setView(incarnation, 5, up("a"), up("b"), draining("c"));
        CachedService control = runningCaller.watchService("users");
        runningCaller.registry.startOutage();
        startDuringOutage();

        runningCaller.registry.setView(incarnation, 9);
        runningCaller.registry.endOutage();
        endOutage();
        assertThat(ids(users)).isEqualTo(ids(control)).containsExactly("a", "b");

        time.advance(DiscoveryFixture.RETENTION);
        assertThat(ids(users)).isEqualTo(ids(control)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"119, 1", "121, 0"})
    void retainsSingleInstanceIfListWasRecentAtStartup(int ageMinutes, int instanceCount) {
        storeList(up("a"));
        time.advance(Duration.ofMinutes(ageMinutes));
        startDuringOutage();
        time.advance(Duration.ofMinutes(10));

        endOutage();

        assertThat(users.retainedInstances()).hasSize(instanceCount);
        assertThat(ids(users)).hasSize(instanceCount);
    }

    @Test
    void dropsInstanceOnlyForUsableInstanceOfItsEnvironmentAndLane() {
        storeList(up("a"), instance("b").env("staging").build());
        startDuringOutage();

        endOutage(
                draining("c"),
                instance("d").weight(0).build(),
                instance("e").env("test").build(),
                instance("f").metadata(Metadata.LANE, "pr-1").build());
        assertThat(users.retainedInstances()).map(ServiceInstance::id).containsExactly("a", "b");

        caller.registry.setAndPush(incarnation, 10, up("g"));
        assertThat(ids(users)).containsExactly("b", "g");

        caller.registry.setAndPush(incarnation, 11, draining("g"));
        assertThat(ids(users)).containsExactly("b", "g");
    }

    @Test
    void dropsOnlyInstancesThatWereRemovedOrRefuseConnections() {
        storeList(up("a"), up("b"), up("c"));
        startDuringOutage();

        caller.registry.setView(ServiceView.builder("users")
                .incarnation(incarnation)
                .revision(9)
                .departures(Map.of("a", Departure.DEREGISTERED))
                .build());
        caller.registry.endOutage();
        time.advance(RECONNECT_TIME);
        users.onConnectionRefused(up("b"));

        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void appliesEmptyResponseOfRegistryWithoutIncarnations() {
        incarnation = null;
        storeList(up("a"), up("b"));
        startDuringOutage();

        endOutage();

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void appliesEmptyResponseOfSlowRegistry() {
        storeList(up("a"), up("b"));
        caller = new DiscoveryFixture(time, directory);
        List<Runnable> requests = new ArrayList<>();
        caller.io = requests::add;
        caller.registry.setView(incarnation, 9);
        users = caller.watchService("users");
        assertThat(ids(users)).containsExactly("a", "b");

        List.copyOf(requests).forEach(Runnable::run);

        assertThat(ids(users)).isEmpty();
    }

    private void storeList(ServiceInstance... instances) {
        try (DiscoveryFixture previousCaller = new DiscoveryFixture(time, directory)) {
            previousCaller.registry.setView(incarnation, 5, instances);
            previousCaller.watchService("users");
        }
    }

    private void startDuringOutage() {
        caller = new DiscoveryFixture(time, directory);
        caller.registry.startOutage();
        users = caller.watchService("users");
    }

    private void endOutage(ServiceInstance... listedInstances) {
        caller.registry.setView(incarnation, 9, listedInstances);
        caller.registry.endOutage();
        time.advance(RECONNECT_TIME);
    }
}
