package io.rollcall.testing;

import io.rollcall.model.InstanceStatus;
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
import java.util.function.BooleanSupplier;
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
    public record RecordedRequest(RequestKind kind, ServiceInstance instance, Duration time) {}

    private final List<ServiceInstance> releasedInstances = new CopyOnWriteArrayList<>();
    private final VirtualScheduler time;
    private final Map<String, ServiceInstance> instancesByKey = new LinkedHashMap<>();
    private final Map<String, Duration> deadlines = new LinkedHashMap<>();
    private final Map<String, Duration> registrationTimes = new LinkedHashMap<>();
    private final List<RecordedRequest> requests = new ArrayList<>();
    private Lease lease = new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));
    private Consumer<RecordedRequest> beforeAction = request -> {};
    private Consumer<RecordedRequest> afterAction = request -> {};
    private boolean listsWhatItAcknowledges = true;
    private final Set<Capability> capabilities = EnumSet.allOf(Capability.class);
    private boolean closed;
    private @Nullable BooleanSupplier isServed;

    /** An empty registry on {@code time}. */
    public ScriptedRegistry(VirtualScheduler time) {
        this.time = time;
    }

    /** Removes {@code capability} from this registry. */
    public void removeCapability(Capability capability) {
        capabilities.remove(capability);
    }

    /** Sets the lease that the registry grants from now on. */
    public void setLease(Duration ttl, Duration heartbeat) {
        lease = new Lease(ttl, heartbeat);
    }

    /** Reports an operator's override with each later registration. */
    public void setOperatorStatus(InstanceStatus status) {
        lease = new Lease(lease.ttl(), lease.heartbeat(), status);
    }

    /** Runs {@code action} before each request takes effect. If the action throws, the request fails. */
    public void beforeRequest(Consumer<RecordedRequest> action) {
        beforeAction = action;
    }

    /** Runs {@code action} after each request has taken effect. If the action throws, the request fails. */
    public void afterRequest(Consumer<RecordedRequest> action) {
        afterAction = action;
    }

    /** Makes every request fail with {@code kind}. */
    public void failWith(Kind kind) {
        beforeAction = request -> {
            throw new RegistryException(kind, "scripted " + kind);
        };
    }

    /** Makes requests succeed again. */
    public void heal() {
        beforeAction = request -> {};
        afterAction = request -> {};
    }

    /** Loses all instances, as a restart does. */
    public void loseData() {
        instancesByKey.clear();
    }

    /** Loses all instances, but keeps acknowledging renewals. */
    public void loseDataSilently() {
        listsWhatItAcknowledges = false;
    }

    /** Registers {@code instance} as another process would. */
    public void putEntry(ServiceInstance instance) {
        ServiceInstance previous = instancesByKey.put(key(instance), instance);
        if (previous == null || previous.generation() != instance.generation()) {
            registrationTimes.put(key(instance), time.elapsed());
        }
        deadlines.put(key(instance), time.elapsed().plus(lease.ttl()));
    }

    /** Sets for how long {@code instance} has been registered. */
    public void setEntryAge(ServiceInstance instance, Duration age) {
        registrationTimes.put(key(instance), time.elapsed().minus(age));
    }

    /** Returns the registered instances whose lease has not expired. */
    public List<ServiceInstance> registered() {
        instancesByKey
                .keySet()
                .removeIf(key -> deadlines.getOrDefault(key, Duration.ZERO).compareTo(time.elapsed()) < 0);
        return List.copyOf(instancesByKey.values());
    }

    /** Returns all requests in the order of arrival. */
    public List<RecordedRequest> requests() {
        return List.copyOf(requests);
    }

    /** Returns the kinds of all requests in the order of arrival. */
    public List<RequestKind> requestKinds() {
        return requests.stream().map(RecordedRequest::kind).toList();
    }

    /** Returns the arrival times of all requests. */
    public List<Duration> requestTimes() {
        return requests.stream().map(RecordedRequest::time).toList();
    }

    @Override
    public Set<Capability> capabilities() {
        return capabilities;
    }

    @Override
    public Lease register(ServiceInstance instance) {
        return handle(RequestKind.REGISTER, instance, () -> {
            rejectOlderGeneration(instance);
            putEntry(instance);
            listsWhatItAcknowledges = true;
        });
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        handle(RequestKind.RENEW, instance, () -> {
            rejectOlderGeneration(instance);
            if (registered().stream().noneMatch(other -> key(other).equals(key(instance)))) {
                throw new RegistryException(Kind.NOT_FOUND, "scripted: unknown instance");
            }
            instancesByKey.computeIfPresent(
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
            rejectOlderGeneration(instance);
            instancesByKey.remove(key(instance));
        });
    }

    private Lease handle(RequestKind kind, ServiceInstance instance, Runnable effect) {
        RecordedRequest request = new RecordedRequest(kind, instance, time.elapsed());
        requests.add(request);
        beforeAction.accept(request);
        effect.run();
        afterAction.accept(request);
        return lease;
    }

    private void rejectOlderGeneration(ServiceInstance instance) {
        registered().stream()
                .filter(current -> key(current).equals(key(instance)) && current.generation() > instance.generation())
                .findAny()
                .ifPresent(newer -> {
                    Duration now = time.elapsed();
                    throw new RegistryException(
                            "scripted: generation " + newer.generation() + " is registered",
                            new NewerGeneration(
                                    newer.generation(),
                                    now.minus(registrationTimes.getOrDefault(key(newer), now)),
                                    deadlines.getOrDefault(key(newer), now).minus(now)));
                });
    }

    private static String key(ServiceInstance instance) {
        return instance.service() + "/" + instance.id();
    }

    @Override
    public void release(ServiceInstance instance) {
        releasedInstances.add(instance);
    }

    /** Returns the instances that the SDK has released. */
    public List<ServiceInstance> released() {
        return List.copyOf(releasedInstances);
    }

    @Override
    public boolean isRegistered(ServiceInstance instance) {
        return listsWhatItAcknowledges;
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView current) {
        List<ServiceInstance> instances = registered().stream()
                .filter(instance -> instance.service().equals(service))
                .toList();
        return Optional.of(ServiceView.builder(service)
                .incarnation("scripted")
                .revision(requests.size())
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

    /** Makes the registry cache its lists. Call this method before a registrar is created. */
    public void cacheLists(BooleanSupplier isServed) {
        this.isServed = isServed;
    }

    @Override
    public boolean cachesLists() {
        return isServed != null;
    }

    @Override
    public boolean isServed(ServiceInstance instance) {
        return isServed == null || isServed.getAsBoolean();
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
