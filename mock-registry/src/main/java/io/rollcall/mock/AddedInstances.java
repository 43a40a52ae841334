package io.rollcall.mock;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.check.Require;
import io.rollcall.mock.internal.routes.OperatorDrains;
import io.rollcall.mock.internal.store.DrainedInstances;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.Origin;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks the instances that a test created with {@link MockRegistry#add}. Added instances never expire. Thread-safe.
 */
final class AddedInstances {
    /** Finds the host and port, because {@link java.net.URI} finds neither if the host has an underscore. */
    private static final Pattern BASE_URL = Pattern.compile("https?://(\\[[^@]+]|[\\w.-]+)(?::(\\d{1,5}))?/?");

    /** The status that each added instance has while it is not being drained. */
    private final Map<Key, RegisteredStatus> ownStatuses = new ConcurrentHashMap<>();

    private record Key(String service, String id) {}

    /** Creates a registration builder for the server at {@code baseUrl}. */
    static RegistrationRequest.Builder request(String service, String baseUrl) {
        Matcher url = BASE_URL.matcher(baseUrl);
        Require.that(
                url.matches(),
                "baseUrl",
                baseUrl.replaceFirst("//.*@", "//…@"),
                "http://host:port or https://host:port, without a path");
        boolean secure = baseUrl.startsWith("https");
        int defaultPort = secure ? 443 : 80;
        int port = url.group(2) == null ? defaultPort : Integer.parseInt(url.group(2));
        return RegistrationRequest.of(service, url.group(1).replaceAll("[\\[\\]]", ""), port)
                .secure(secure);
    }

    RegisteredInstance add(InstanceStore store, RegistrationRequest request) {
        RegisteredInstance instance = store.register(request, Origin.HELD);
        ownStatuses.put(
                new Key(instance.serviceName(), instance.id()),
                DrainedInstances.statusAfterDrain(request.instance().status()));
        return instance;
    }

    /** Stops tracking an instance that was removed or replaced. Returns false if the instance was not tracked. */
    boolean remove(String service, String id) {
        return ownStatuses.remove(new Key(service, id)) != null;
    }

    /** Starts or stops draining an added instance. Returns false if no such instance was added. */
    boolean setDraining(InstanceStore store, String service, String id, boolean draining) {
        RegisteredStatus ownStatus = ownStatuses.get(new Key(service, id));
        return ownStatus != null && store.setHeldStatus(service, id, draining ? RegisteredStatus.DRAINING : ownStatus);
    }

    /** Returns the drains of both the added and the registered instances in {@code store}. */
    OperatorDrains drainsOf(InstanceStore store) {
        return new OperatorDrains() {
            @Override
            public boolean setDraining(String service, String id, boolean draining) {
                DrainedInstances drains = store.drains();
                return AddedInstances.this.setDraining(store, service, id, draining)
                        || (draining ? drains.drain(service, id) : drains.resume(service, id));
            }

            @Override
            public Set<DrainedInstances.Instance> all() {
                Set<DrainedInstances.Instance> all =
                        new HashSet<>(store.drains().all());
                listIn(store).stream()
                        .filter(instance -> instance.status() == RegisteredStatus.DRAINING)
                        .forEach(instance ->
                                all.add(new DrainedInstances.Instance(instance.serviceName(), instance.id())));
                return all;
            }
        };
    }

    private RegisteredInstance withOwnStatus(RegisteredInstance instance) {
        return instance.withStatus(
                ownStatuses.getOrDefault(new Key(instance.serviceName(), instance.id()), RegisteredStatus.UP));
    }

    /** Returns the added instances that are still in the store. */
    List<RegisteredInstance> listIn(InstanceStore store) {
        return ownStatuses.keySet().stream()
                .flatMap(key -> store.find(key.service, key.id).stream())
                .toList();
    }

    /**
     * Stops draining the added instances of a service. Also removes the instances that were supplied through
     * {@link MockRegistry#hold}.
     */
    void reset(InstanceStore store, String service) {
        ownStatuses.keySet().removeIf(key -> store.find(key.service, key.id).isEmpty());
        store.hold(
                service,
                listIn(store).stream()
                        .filter(instance -> instance.serviceName().equals(service))
                        .map(instance ->
                                instance.status() == RegisteredStatus.DRAINING ? withOwnStatus(instance) : instance)
                        .toList());
    }
}
