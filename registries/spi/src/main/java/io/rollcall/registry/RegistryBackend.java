package io.rollcall.registry;

import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client of one registry endpoint, in the registry's own protocol. Implement it, with a
 * {@link RegistryBackendProvider}, to support another kind of registry. Calls block, within the time limit of
 * {@link BackendContext#requestTimeout()}, and are made from any thread: implementations are threadsafe. The SDK takes
 * care of threads, retries, circuit breakers and the timing of heartbeats, but the backend must enforce the time limit:
 * a client library that waits for a response without a limit blocks the application.
 *
 * <p>Every method may throw {@link RegistryException}; its {@link RegistryException.Kind} decides how the SDK reacts.
 * Responses are untrusted: a backend limits the size of what it reads, and drops entries that are not a valid
 * {@link ServiceInstance}; {@code io.rollcall.registry.support} helps with that. {@link Object#toString()} identifies
 * the endpoint in logs and in files on disk: without secrets, and the same in every process.
 *
 * <p>If the registry has no leases, such as a database table, the backend implements them: it stores the end of each
 * lease by the registry's clock, not the instance's. It does not list instances whose lease has ended, and lets any
 * generation replace them.
 *
 * <p>A minimal backend, without push. {@code docs/registries/README.md} links a complete one.
 *
 * <pre>{@code
 * final class TableRegistry implements RegistryBackend {
 *     public Set<Capability> capabilities() { return EnumSet.of(Capability.REGISTRATION, Capability.STATUS); }
 *     public Lease register(ServiceInstance instance) {
 *         store.put(instance);                                  // CONFLICT if a newer generation is there
 *         return new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));
 *     }
 *     public Optional<Lease> renew(ServiceInstance instance) {
 *         store.replace(instance);                              // NOT_FOUND if it is not there, or CONFLICT
 *         return Optional.empty();                              // the lease continues as granted
 *     }
 *     public void deregister(ServiceInstance instance) { store.remove(instance); }            // or CONFLICT
 *     public Optional<ServiceView> fetch(String service, @Nullable ServiceView known) {
 *         ServiceView view = store.view(service, known);        // TimedViews: instances and a revision
 *         return view.isNewsAfter(known) ? Optional.of(view) : Optional.empty();
 *     }
 *     public List<String> services() { return store.services(); }
 *     public Watch watch(Set<String> services, WatchListener listener) {
 *         return watches.start(this, services, listener);       // PollingWatches: calls fetch
 *     }
 *     public void close() { store.close(); watches.end(store.closed()); } // calls are UNAVAILABLE from now on
 *     public String toString() { return "table:" + store.name(); }
 * }
 * }</pre>
 *
 * @see RegistryBackendProvider
 * @since 0.1
 */
public interface RegistryBackend extends AutoCloseable {

    /** What this kind of registry can do; the same for every endpoint, and known without a connection. */
    Set<Capability> capabilities();

    /**
     * Returns whether the registry treats service names that differ only in case as one service. If so, the SDK applies
     * a service's policy to every spelling of its name. Default: false.
     */
    default boolean ignoresCase() {
        return false;
    }

    /**
     * Registers {@code instance}, or replaces the registration of its id. The SDK only calls this method,
     * {@link #renew} and {@link #deregister} if the backend has {@link Capability#REGISTRATION}; other backends keep
     * the defaults.
     *
     * @return the lease that the registry grants
     * @throws RegistryException CONFLICT if a newer generation is registered
     */
    default Lease register(ServiceInstance instance) {
        throw new UnsupportedOperationException("register, without Capability.REGISTRATION");
    }

    /**
     * Renews the lease of {@code instance} and updates its status.
     *
     * @return the new lease if the registry changed it; empty if the lease continues as granted
     * @throws RegistryException NOT_FOUND if the registry does not know the instance, which is then registered again;
     *     CONFLICT if a newer generation is registered
     */
    default Optional<Lease> renew(ServiceInstance instance) {
        throw new UnsupportedOperationException("renew, without Capability.REGISTRATION");
    }

    /**
     * Removes {@code instance}. Succeeds if it is not registered.
     *
     * @throws RegistryException CONFLICT if a newer generation is registered, which stays registered
     */
    default void deregister(ServiceInstance instance) {
        throw new UnsupportedOperationException("deregister, without Capability.REGISTRATION");
    }

    /**
     * Whether the registry still lists {@code instance}. Called periodically, for registries in which a renewal may
     * succeed although the instance was lost. The default returns true, for registries whose {@link #renew} reports a
     * lost instance.
     */
    default boolean holds(ServiceInstance instance) {
        return true;
    }

    /**
     * Returns the instances of {@code service}, or empty if {@code known} is still current. A service that the registry
     * does not know has no instances. Empty without {@code known} means that the registry cannot tell yet: callers
     * wait.
     *
     * @param known the last view that the caller received from this registry, or null
     */
    Optional<ServiceView> fetch(String service, @Nullable ServiceView known);

    /** Returns whether this backend implements {@link #unchanged}. Default: false. */
    default boolean supportsBatchCheck() {
        return false;
    }

    /**
     * Returns the names of the services whose view in {@code known} is still current. It asks the registry, without
     * relying on a watch, and needs far fewer requests than fetching each service. The SDK fetches the services that
     * are left out. Only called if {@link #supportsBatchCheck()} returns true.
     *
     * @param known the last view of each service that the caller received from this registry; each has instances
     */
    default Set<String> unchanged(List<ServiceView> known) {
        throw new UnsupportedOperationException("unchanged, without supportsBatchCheck()");
    }

    /** Returns the names of all services, sorted. */
    List<String> services();

    /**
     * Notifies {@code listener} of the current state of {@code services} and of every change, until the watch is closed
     * or ends. Returns at once. A backend of a registry without push may poll.
     */
    Watch watch(Set<String> services, WatchListener listener);

    /** Ends all watches and releases threads and connections. */
    @Override
    void close();
}
