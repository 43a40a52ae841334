package io.rollcall.mock;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.check.Require;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.Origin;
import java.util.List;
import java.util.Optional;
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

    private final Set<Key> keys = ConcurrentHashMap.newKeySet();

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
        keys.add(new Key(instance.serviceName(), instance.id()));
        return instance;
    }

    /** Stops tracking an instance that was removed or replaced. Returns false if the instance was not tracked. */
    boolean remove(String service, String id) {
        return keys.remove(new Key(service, id));
    }

    /** Changes the status of an added instance. Returns false if no such instance was added. */
    boolean setStatus(InstanceStore store, String service, String id, RegisteredStatus status) {
        Optional<RegisteredInstance> addedInstance =
                keys.contains(new Key(service, id)) ? store.find(service, id) : Optional.empty();
        addedInstance.ifPresent(instance -> add(store, RegistrationRequest.from(instance.withStatus(status))));
        return addedInstance.isPresent();
    }

    /** Returns the added instances that are still in the store. */
    List<RegisteredInstance> listIn(InstanceStore store) {
        return keys.stream()
                .flatMap(key -> store.find(key.service, key.id).stream())
                .toList();
    }

    /**
     * Resets the added instances of a service from DRAINING to UP. Also removes the instances that were supplied
     * through {@link MockRegistry#hold}.
     */
    void reset(InstanceStore store, String service) {
        keys.removeIf(key -> store.find(key.service, key.id).isEmpty());
        store.hold(
                service,
                listIn(store).stream()
                        .filter(instance -> instance.serviceName().equals(service))
                        .map(instance -> instance.status() == RegisteredStatus.DRAINING
                                ? instance.withStatus(RegisteredStatus.UP)
                                : instance)
                        .toList());
    }
}
