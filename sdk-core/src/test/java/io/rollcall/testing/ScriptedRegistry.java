package io.rollcall.testing;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.NewerGeneration;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory registry for tests. It records every request with its arrival time and expires leases on virtual time. A
 * test can make it fail, lose data, or run an action during a request.
 *
 * <p>Not thread-safe. Everything runs on the thread that advances virtual time.
 */
public final class ScriptedRegistry implements RegistryBackend {

    /** The kind of a request. */
    public enum RequestKind {
        REGISTER,
        RENEW,
        DEREGISTER
    }

    /** A request, and when it was received. */
    public record Received(RequestKind kind, ServiceInstance instance, Duration at) {}

    private final List<ServiceInstance> released = new CopyOnWriteArrayList<>();
    private final VirtualScheduler time;
    private final Map<String, ServiceInstance> registered = new LinkedHashMap<>();
    private final Map<String, Duration> deadlines = new LinkedHashMap<>();
    private final Map<String, Duration> since = new LinkedHashMap<>();
    private final List<Received> received = new ArrayList<>();
    private Lease lease = new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));
    private Consumer<Received> before = request -> {};
    private Consumer<Received> after = request -> {};
    private boolean listsWhatItAcknowledges = true;
    private final Set<Capability> capabilities = EnumSet.allOf(Capability.class);
    private boolean closed;

    /** An empty registry on {@code time}. */
    public ScriptedRegistry(VirtualScheduler time) {
        this.time = time;
    }

    /** Removes {@code capability} from this registry. */
    public void lacks(Capability capability) {
        capabilities.remove(capability);
    }

    /** Sets the lease that the registry grants from now on. */
    public void grants(Duration ttl, Duration heartbeat) {
        lease = new Lease(ttl, heartbeat);
    }

    /** Runs {@code action} before each request takes effect. If the action throws, the request fails. */
    public void before(Consumer<Received> action) {
        before = action;
    }

    /** Runs {@code action} after each request has taken effect. If the action throws, the request fails. */
    public void after(Consumer<Received> action) {
        after = action;
    }

    /** Makes every request fail with {@code kind}. */
    public void fails(Kind kind) {
        before = request -> {
            throw new RegistryException(kind, "scripted " + kind);
        };
    }

    /** Makes requests succeed again. */
    public void heals() {
        before = request -> {};
        after = request -> {};
    }

    /** Loses all instances, as a restart does. */
    public void forgetsAll() {
        registered.clear();
    }

    /** Loses all instances, but keeps acknowledging renewals. */
    public void losesSilently() {
        listsWhatItAcknowledges = false;
    }

    /** Registers {@code instance} as another process would. */
    public void holdsFromElsewhere(ServiceInstance instance) {
        ServiceInstance before = registered.put(key(instance), instance);
        if (before == null || before.generation() != instance.generation()) {
            since.put(key(instance), time.elapsed());
        }
        deadlines.put(key(instance), time.elapsed().plus(lease.ttl()));
    }

    /** Sets for how long {@code instance} has been registered. */
    public void heldFor(ServiceInstance instance, Duration age) {
        since.put(key(instance), time.elapsed().minus(age));
    }

    /** Returns the registered instances whose lease has not expired. */
    public List<ServiceInstance> registered() {
        registered
                .keySet()
                .removeIf(key -> deadlines.getOrDefault(key, Duration.ZERO).compareTo(time.elapsed()) < 0);
        return List.copyOf(registered.values());
    }

    /** Returns all requests in the order of arrival. */
    public List<Received> received() {
        return List.copyOf(received);
    }

    /** Returns the kinds of all requests in the order of arrival. */
    public List<RequestKind> requestKinds() {
        return received.stream().map(Received::kind).toList();
    }

    /** Returns the arrival times of all requests. */
    public List<Duration> moments() {
        return received.stream().map(Received::at).toList();
    }

    @Override
    public Set<Capability> capabilities() {
        return capabilities;
    }

    @Override
    public Lease register(ServiceInstance instance) {
        return handle(RequestKind.REGISTER, instance, () -> {
            refuseOlder(instance);
            holdsFromElsewhere(instance);
            listsWhatItAcknowledges = true;
        });
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        handle(RequestKind.RENEW, instance, () -> {
            refuseOlder(instance);
            if (registered().stream().noneMatch(other -> key(other).equals(key(instance)))) {
                throw new RegistryException(Kind.NOT_FOUND, "scripted: unknown instance");
            }
            registered.computeIfPresent(
                    key(instance),
                    (key, current) ->
                            current.toBuilder().status(instance.status()).build());
            deadlines.put(key(instance), time.elapsed().plus(lease.ttl()));
        });
        return Optional.empty();
    }

    @Override
    public void deregister(ServiceInstance instance) {
        handle(RequestKind.DEREGISTER, instance, () -> {
            refuseOlder(instance);
            registered.remove(key(instance));
        });
    }

    private Lease handle(RequestKind kind, ServiceInstance instance, Runnable effect) {
        Received request = new Received(kind, instance, time.elapsed());
        received.add(request);
        before.accept(request);
        effect.run();
        after.accept(request);
        return lease;
    }

    private void refuseOlder(ServiceInstance instance) {
        registered().stream()
                .filter(current -> key(current).equals(key(instance)) && current.generation() > instance.generation())
                .findAny()
                .ifPresent(newer -> {
                    Duration now = time.elapsed();
                    throw new RegistryException(
                            "scripted: generation " + newer.generation() + " is registered",
                            new NewerGeneration(
                                    newer.generation(),
                                    now.minus(since.getOrDefault(key(newer), now)),
                                    deadlines.getOrDefault(key(newer), now).minus(now)));
                });
    }

    private static String key(ServiceInstance instance) {
        return instance.service() + "/" + instance.id();
    }

    @Override
    public void release(ServiceInstance instance) {
        released.add(instance);
    }

    /** Returns the instances that the SDK has released. */
    public List<ServiceInstance> released() {
        return List.copyOf(released);
    }

    @Override
    public boolean holds(ServiceInstance instance) {
        return listsWhatItAcknowledges;
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView current) {
        List<ServiceInstance> instances = registered().stream()
                .filter(instance -> instance.service().equals(service))
                .toList();
        return Optional.of(ServiceView.builder(service)
                .incarnation("scripted")
                .revision(received.size())
                .instances(instances)
                .build());
    }

    @Override
    public List<String> services() {
        return registered().stream()
                .map(ServiceInstance::service)
                .sorted()
                .distinct()
                .toList();
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        throw new UnsupportedOperationException("This registry does not push.");
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Whether the SDK has closed this registry. */
    public boolean isClosed() {
        return closed;
    }
}
