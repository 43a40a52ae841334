package io.rollcall.internal.registry.list;

import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.support.Watches;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A read-only registry that serves a manually maintained list of instances. This class is thread-safe. */
final class ListRegistry implements RegistryBackend {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_NAME_LENGTH = 120;

    private final String name;
    private final Supplier<ServiceList> list;
    private final Watches watches;
    private volatile boolean closed;

    /**
     * Creates a registry.
     *
     * @param list supplies the current list, and throws a {@link RegistryException} while no list is available
     */
    ListRegistry(String url, Supplier<ServiceList> list, SharedThreads threads) {
        this.name = url.length() <= MAX_NAME_LENGTH ? url : url.substring(0, MAX_NAME_LENGTH) + "…";
        this.list = list;
        this.watches = new Watches(name, threads);
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.noneOf(Capability.class);
    }

    boolean readsFile() {
        return list instanceof ServicesFile;
    }

    private ServiceList list() {
        if (closed) {
            throw closedException();
        }
        return list.get();
    }

    private RegistryException closedException() {
        return new RegistryException(Kind.UNAVAILABLE, name + ": the client is closed. Next: Connect again.");
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView cachedView) {
        ServiceView view = list().view(service);
        return cachedView != null && cachedView.revision() == view.revision() ? Optional.empty() : Optional.of(view);
    }

    @Override
    public List<String> services() {
        return list().services();
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        return watches.startPolling(this, services, POLL_INTERVAL, listener);
    }

    @Override
    public void close() {
        closed = true;
        watches.end(closedException());
    }

    @Override
    public String toString() {
        return name;
    }
}
