package io.rollcall.concurrency;

import io.rollcall.event.RollcallListener;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.internal.discovery.DiscoveryConfig;
import io.rollcall.internal.discovery.DiscoverySource;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A registry without sockets, whose timing Fray could not control. */
public final class MemoryRegistry implements RegistryBackend {
    private static MemoryRegistry latest;

    final List<WatchListener> watches = new ArrayList<>();
    ServiceInstance registeredInstance;
    private final World world;
    private ServiceView view;
    private long revision;
    private int runningWrites;

    /** Connects the URL {@code memory://latest} to the registry of the current schedule. */
    public static final class Provider implements RegistryBackendProvider {
        @Override
        public Set<String> schemes() {
            return Set.of("memory");
        }

        @Override
        public RegistryBackend create(URI endpoint, BackendContext context) {
            return latest;
        }
    }

    MemoryRegistry(World world, int instances) {
        this.world = world;
        push(instances);
        latest = this;
    }

    void push(int instances) {
        ServiceView newView = ServiceView.builder(Users.NAME)
                .incarnation("a")
                .revision(++revision)
                .instances(Users.instances(instances))
                .build();
        view = newView;
        List.copyOf(watches).forEach(watch -> watch.onChange(newView));
    }

    /** Creates a service cache that runs on the world's threads and timers. */
    Discovery newDiscovery(Users users, RollcallListener... listeners) {
        DiscoverySource source = new DiscoverySource(
                this,
                world::start,
                fullView -> fullView,
                name -> new SnapshotFile(null, name, world, world, world),
                false,
                false);
        DiscoveryConfig config =
                DiscoveryConfig.of(Duration.ofSeconds(30), Duration.ofSeconds(5), Duration.ofSeconds(30));
        return new Discovery(
                List.of(source),
                world.runtime,
                config,
                name -> users.balancer,
                new Listeners(List.of(listeners)),
                Runnable::run);
    }

    private void write(ServiceInstance instance) {
        world.check(++runningWrites == 1, "requests of one registration overlap");
        world.allowThreadSwitch();
        runningWrites--;
        registeredInstance = instance;
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.allOf(Capability.class);
    }

    @Override
    public Lease register(ServiceInstance instance) {
        write(instance);
        return new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        return registeredInstance == null ? Optional.empty() : Optional.of(register(instance));
    }

    @Override
    public void deregister(ServiceInstance instance) {
        write(null);
    }

    @Override
    public Optional<ServiceView> fetch(String service, ServiceView cachedView) {
        ServiceView currentView = view;
        world.allowThreadSwitch();
        return Optional.of(currentView);
    }

    @Override
    public List<String> services() {
        return List.of(Users.NAME);
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        watches.add(listener);
        listener.onKeepAlive();
        listener.onChange(view);
        return () -> watches.remove(listener);
    }

    @Override
    public void close() {}
}
