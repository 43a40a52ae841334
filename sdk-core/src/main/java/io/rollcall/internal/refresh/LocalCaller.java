package io.rollcall.internal.refresh;

import io.rollcall.internal.discovery.CachedService;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.internal.discovery.DiscoverySource;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.registry.guard.GuardedRegistry;
import io.rollcall.internal.registry.http.WireFormat;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.UnreadableException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An open {@code Rollcall}, as a {@code MockRegistry} in the same JVM reaches it. The registry looks up
 * {@link #refreshAll} by name and passes the JSON of the HTTP contract, so the two share no class. See ADR 7.
 *
 * <p><em>Concurrency:</em> threadsafe. A refresh runs on the thread that changed the registry and makes no request.
 */
public final class LocalCaller implements AutoCloseable {
    private static final Set<LocalCaller> OPEN = ConcurrentHashMap.newKeySet();

    private final List<String> urls;
    private final List<DiscoverySource> sources;
    private final Discovery discovery;
    private final UnaryOperator<LoadBalancer> freshBalancer;

    /**
     * @param urls the URL of each of the {@code sources}
     * @param freshBalancer replaces a balancer with one that has the same policy and has learned nothing
     */
    public LocalCaller(
            List<String> urls,
            List<DiscoverySource> sources,
            Discovery discovery,
            UnaryOperator<LoadBalancer> freshBalancer) {
        this.urls = urls;
        this.sources = sources;
        this.discovery = discovery;
        this.freshBalancer = freshBalancer;
    }

    /** Receives refreshes until {@link #close()}. */
    public void open() {
        OPEN.add(this);
    }

    /**
     * Updates every open caller that discovers services in a registry. {@code MockRegistry} depends on this signature.
     *
     * @param registryUrls the URLs under which callers may know the registry
     * @param lists returns the body of {@code GET /services/{service}/instances}, or null to leave the service as it is
     * @param reset whether the callers also discard what they have learned from calls
     */
    public static void refreshAll(Set<String> registryUrls, Function<String, byte @Nullable []> lists, boolean reset)
            throws UnreadableException {
        if (Listeners.holdsBalancerLock()) {
            return; // A refresh could deadlock with the push of the same change, which will arrive anyway.
        }
        for (LocalCaller caller : OPEN) {
            for (int registry = 0; registry < caller.urls.size(); registry++) {
                if (registryUrls.contains(caller.urls.get(registry))) {
                    caller.refresh(registry, lists, reset);
                }
            }
        }
    }

    private void refresh(int registry, Function<String, byte @Nullable []> lists, boolean reset)
            throws UnreadableException {
        if (reset && sources.get(registry).registry() instanceof GuardedRegistry guarded) {
            guarded.closeBreakers();
        }
        WireFormat format = new WireFormat(urls.get(registry), (service, refused) -> {});
        for (String service : discovery.services()) {
            CachedService entry = discovery.find(service);
            byte[] list = lists.apply(service);
            if (entry != null && list != null) {
                ServiceView view = format.view(service, list, null);
                entry.refreshedByTest(registry, view, reset, freshBalancer);
            }
        }
    }

    @Override
    public void close() {
        OPEN.remove(this);
    }
}
