package io.rollcall.internal.discovery;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.ServiceEvictedEvent;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.event.UnconfirmedChangedEvent;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.event.WatchFailedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotDirectory;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registry.ServiceView;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A discovery cache on virtual time over a scripted registry. */
final class DiscoveryFixture implements AutoCloseable {
    static final Duration RETENTION = Duration.ofSeconds(30);

    final VirtualScheduler time;
    final FakeDiscoveryBackend registry;
    final List<String> evictedServices = new ArrayList<>();
    /** The events that a listener of the SDK receives. */
    final List<String> events = new ArrayList<>();

    final List<UnconfirmedChangedEvent> retentions = new ArrayList<>();

    /** Runs blocking tasks. Defaults to the virtual-time scheduler. */
    Executor io;

    /** Writes the log lines. */
    Executor log = Runnable::run;

    /** Runs whenever the cache reads its clock. */
    Runnable onClockRead = () -> {};

    /** Edits each view before it enters the cache. */
    UnaryOperator<ServiceView> restriction = UnaryOperator.identity();

    final Map<String, ServicePolicy> policies = new HashMap<>();
    final Discovery discovery;

    DiscoveryFixture() {
        this(1, RETENTION);
    }

    DiscoveryFixture(long seed, Duration retention) {
        this(new VirtualScheduler(), seed, retention, null);
    }

    /** Creates a fixture that stores its snapshots in {@code directory}. */
    DiscoveryFixture(VirtualScheduler time, Path directory) {
        this(
                time,
                1,
                RETENTION,
                new SnapshotDirectory(directory, List.of("here"), Duration.ofHours(24), time, view -> view));
    }

    private DiscoveryFixture(
            VirtualScheduler time, long seed, Duration retention, @Nullable SnapshotDirectory directory) {
        this.time = time;
        this.registry = new FakeDiscoveryBackend(time);
        this.io = time;
        discovery = new Discovery(
                List.of(new DiscoverySource(
                        registry,
                        task -> io.execute(task),
                        view -> restriction.apply(view),
                        service -> new SnapshotFile(directory, service, time, time, time),
                        false,
                        false)),
                new SdkRuntime(
                        new Clock(),
                        Randomness.seeded(seed),
                        time,
                        time,
                        task -> io.execute(task),
                        time,
                        task -> log.execute(task)),
                DiscoveryConfig.of(Duration.ofSeconds(30), Duration.ofMillis(50), retention),
                this::balancer,
                new Listeners(List.of(new EventRecorder())),
                Runnable::run);
        time.scheduleAtFixedRate(this::sendKeepAlives, 5, 5, TimeUnit.SECONDS);
    }

    /** Watches the service, and lets the first lookup complete and the watch connect. */
    CachedService watchService(String service) {
        CachedService entry = discovery.getOrCreate(service);
        advance(Duration.ofSeconds(1));
        return entry;
    }

    /** Makes the registry send a keep-alive every 5 s. */
    private void sendKeepAlives() {
        if (!registry.unresponsive) {
            registry.openWatches.forEach(watch -> watch.listener.onKeepAlive());
        }
        if (registry.confirmsServices) {
            registry.openWatches.forEach(watch -> watch.services.forEach(watch.listener::onConfirmation));
        }
    }

    void advance(Duration duration) {
        time.advance(duration);
    }

    static List<String> ids(CachedService entry) {
        return entry.balancer().snapshot().instances().stream()
                .map(ServiceInstance::id)
                .sorted()
                .toList();
    }

    static ServiceInstance up(String id) {
        return instance(id).build();
    }

    static ServiceInstance draining(String id) {
        return instance(id).status(InstanceStatus.DRAINING).build();
    }

    /** Returns an instance builder. Each id gets a different port. */
    static ServiceInstance.Builder instance(String id) {
        return ServiceInstance.named("users").id(id).host("10.0.0.1").port(1024 + Math.floorMod(id.hashCode(), 60_000));
    }

    @Override
    public void close() {
        discovery.close();
    }

    private LoadBalancer balancer(String service) {
        return LoadBalancer.builder(service)
                .randomness(Randomness.seeded(1))
                .clock(time)
                .policy(policies.getOrDefault(service, ServicePolicy.defaults()))
                .onConnectionRefused(instance -> discovery.onConnectionRefused(instance))
                .build();
    }

    private final class EventRecorder implements InstrumentationListener {
        @Override
        public void onUnconfirmedChanged(UnconfirmedChangedEvent event) {
            retentions.add(event);
        }

        @Override
        public void onServiceEvicted(ServiceEvictedEvent event) {
            evictedServices.add(event.service());
        }

        @Override
        public void onServiceChanged(ServiceChangedEvent event) {
            events.add("changed " + event.after());
        }

        @Override
        public void onServiceRefreshed(ServiceRefreshedEvent event) {
            events.add("refreshed " + event.snapshot());
        }

        @Override
        public void onWatchFailed(WatchFailedEvent event) {
            events.add("failed " + event.service());
        }

        @Override
        public void onWatchChanged(WatchChangedEvent event) {
            events.add(event.connected() ? "watched" : "unwatched");
        }
    }

    private final class Clock implements TimeSource {
        @Override
        public long nanoTime() {
            onClockRead.run();
            return time.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return time.currentTimeMillis();
        }
    }
}
