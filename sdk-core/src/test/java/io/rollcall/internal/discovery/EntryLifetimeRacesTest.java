package io.rollcall.internal.discovery;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceEvictedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Uses a service while another thread evicts its entry or closes the cache. */
class EntryLifetimeRacesTest {

    private final VirtualScheduler time = new VirtualScheduler();
    private final FakeDiscoveryBackend registry = new FakeDiscoveryBackend(time);
    private final List<String> events = new CopyOnWriteArrayList<>();
    private Runnable onCreate = () -> {};
    private Runnable onEvict = () -> {};
    private final Discovery discovery = new Discovery(
            List.of(new DiscoverySource(
                    registry,
                    time,
                    view -> view,
                    name -> new SnapshotFile(null, name, time, time, time),
                    false,
                    false)),
            new SdkRuntime(time, Randomness.seeded(1), time, time, time),
            DiscoveryConfig.of(Duration.ofSeconds(30), AWAIT_TIMEOUT, Duration.ZERO),
            name -> {
                onCreate.run();
                events.add("created");
                return LoadBalancer.builder(name).clock(time).build();
            },
            new Listeners(List.of(new InstrumentationListener() {
                @Override
                public void onServiceEvicted(ServiceEvictedEvent event) {
                    onEvict.run();
                    events.add("evicted");
                }
            })),
            Runnable::run);

    @Test
    void lookupThatStartsDuringCloseFails() {
        onCreate = discovery::close;

        assertThat(discovery.getOrCreate("users").ready()).isCompletedExceptionally();
    }

    @Test
    void subscriptionDuringEvictionGetsChanges() throws Exception {
        runDuringEviction(() -> discovery.subscribe("users", change -> events.add("changed")));

        registry.setView("incarnation-1", 1, DiscoveryFixture.up("a"));
        time.advance(Duration.ofMinutes(1));

        assertThat(events).containsExactly("created", "evicted", "created", "changed");
    }

    @Test
    void pinDuringEvictionAppliesToNewEntry() throws Exception {
        CachedService pinnedEntry = runDuringEviction(() -> discovery.pin("users"));

        assertThat(discovery.find("users")).isSameAs(pinnedEntry);
    }

    @Test
    void listenersLearnOfEvictionBeforeNewEntryIsCreated() throws Exception {
        runDuringEviction(() -> discovery.getOrCreate("users"));
        discovery.getOrCreate("users");

        assertThat(events).containsExactly("created", "evicted", "created");
    }

    @Test
    void entryThatIsPinnedAfterSweepHasChosenItIsKept() {
        CachedService entry = discovery.getOrCreate("users");
        FutureTask<?> sweeps = new FutureTask<>(() -> time.advance(Duration.ofMinutes(11)), null);
        synchronized (entry) {
            runUntilBlocked(sweeps);
            discovery.pin("users");
        }

        assertThat(sweeps).succeedsWithin(AWAIT_TIMEOUT);
        assertThat(discovery.find("users")).isSameAs(entry);
    }

    private <T> T runDuringEviction(Callable<T> action) throws Exception {
        FutureTask<T> task = new FutureTask<>(action);
        onEvict = () -> runUntilBlocked(task);
        discovery.getOrCreate("users");
        time.advance(Duration.ofSeconds(1));
        time.leap(Duration.ofMinutes(11));
        return task.get(1, TimeUnit.MINUTES);
    }

    private static void runUntilBlocked(FutureTask<?> task) {
        Thread thread = new Thread(task);
        thread.start();
        await().until(() -> task.isDone() || thread.getState() == Thread.State.BLOCKED);
    }
}
