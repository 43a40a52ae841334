package io.rollcall.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A fake registry that returns scripted responses and records the time of each request. Not thread-safe. */
final class FakeDiscoveryBackend implements RegistryBackend {
    static final int MIN_BATCH_CHECK_SIZE = 10;

    /** A request for a service, and when it was received. */
    record FetchRequest(String service, Duration time) {}

    final class OpenWatch implements Watch {
        final Set<String> services;
        final WatchListener listener;
        boolean closed;

        OpenWatch(Set<String> services, WatchListener listener) {
            this.services = services;
            this.listener = listener;
        }

        @Override
        public void close() {
            closed = true;
            openWatches.remove(this);
        }
    }

    private final TimeSource time;
    private final long startNanos;
    private final Map<String, ServiceView> views = new HashMap<>();
    final List<FetchRequest> fetches = new ArrayList<>();
    final List<Duration> watchRequests = new ArrayList<>();
    final List<OpenWatch> openWatches = new ArrayList<>();
    /** Thrown by every request. */
    @Nullable
    RuntimeException failure;

    boolean checksInBatches;
    int batchChecks;

    @Nullable
    RuntimeException batchFailure;

    boolean pushEnabled = true;
    /** The capabilities that the registry reports before any service is watched. */
    Set<Capability> capabilities = EnumSet.allOf(Capability.class);

    /** Whether the registry has no information about any service yet. */
    boolean uninitialized;

    boolean unresponsive;
    /** Whether a keep-alive confirms that all services are up to date. */
    boolean confirmsServices;
    /** Runs between the request and the response of a fetch. */
    Runnable onFetch = () -> {};

    Runnable onWatch = () -> {};

    FakeDiscoveryBackend(TimeSource time) {
        this.time = time;
        this.startNanos = time.nanoTime();
    }

    /** Sets the state of a service without pushing it. */
    ServiceView setView(String incarnation, long revision, ServiceInstance... instances) {
        return setView("users", incarnation, revision, instances);
    }

    ServiceView setView(String service, String incarnation, long revision, ServiceInstance... instances) {
        return setView(ServiceView.builder(service)
                .incarnation(incarnation)
                .revision(revision)
                .instances(List.of(instances))
                .validator("tag-" + revision)
                .build());
    }

    ServiceView setView(ServiceView view) {
        views.put(view.service(), view);
        return view;
    }

    /** Sets the state of a service and pushes it to all watches. */
    void setAndPush(String incarnation, long revision, ServiceInstance... instances) {
        push(setView(incarnation, revision, instances));
    }

    /** Pushes {@code view} to all watches, regardless of the stored state. */
    void push(ServiceView view) {
        List.copyOf(openWatches).forEach(watch -> watch.listener.onChange(view));
    }

    void startOutage() {
        failure = new RegistryException(RegistryException.Kind.UNAVAILABLE, "The registry is down.");
        endWatches();
    }

    void endOutage() {
        failure = null;
    }

    void endWatches() {
        for (OpenWatch watch : List.copyOf(openWatches)) {
            openWatches.remove(watch);
            watch.listener.onEnd(null);
        }
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView cachedView) {
        fetches.add(new FetchRequest(service, Duration.ofNanos(time.nanoTime() - startNanos)));
        if (failure != null) {
            throw failure;
        }
        if (uninitialized) {
            return Optional.empty();
        }
        ServiceView currentView = views.getOrDefault(
                service,
                ServiceView.builder(service)
                        .incarnation("incarnation-1")
                        .validator("tag-0")
                        .build());
        onFetch.run();
        boolean unchanged = cachedView != null
                && Objects.equals(cachedView.validator(), currentView.validator())
                && Objects.equals(cachedView.incarnation(), currentView.incarnation());
        return unchanged ? Optional.empty() : Optional.of(currentView);
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        watchRequests.add(Duration.ofNanos(time.nanoTime() - startNanos));
        assertThat(watchRequests).as("watches, which would spin").hasSizeLessThan(10_000);
        onWatch.run();
        if (failure != null) {
            throw failure;
        }
        OpenWatch watch = new OpenWatch(services, listener);
        openWatches.add(watch);
        if (pushEnabled) {
            listener.onKeepAlive();
            services.forEach(service -> {
                ServiceView view = views.get(service);
                if (view != null) {
                    listener.onChange(view);
                }
            });
        } else {
            openWatches.remove(watch);
            listener.onEnd(null);
        }
        return watch;
    }

    @Override
    public OptionalInt minBatchCheckSize() {
        return checksInBatches ? OptionalInt.of(MIN_BATCH_CHECK_SIZE) : OptionalInt.empty();
    }

    @Override
    public Set<String> findUnchanged(List<ServiceView> cachedViews) {
        batchChecks++;
        if (batchFailure != null) {
            throw batchFailure;
        }
        return cachedViews.stream()
                .filter(view -> view.equals(views.get(view.service())))
                .map(ServiceView::service)
                .collect(Collectors.toSet());
    }

    @Override
    public List<String> services() {
        return views.keySet().stream().sorted().toList();
    }

    @Override
    public Set<Capability> capabilities() {
        return capabilities;
    }

    @Override
    public Lease register(ServiceInstance instance) {
        throw new UnsupportedOperationException("This registry is only read.");
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        throw new UnsupportedOperationException("This registry is only read.");
    }

    @Override
    public void deregister(ServiceInstance instance) {
        throw new UnsupportedOperationException("This registry is only read.");
    }

    @Override
    public void close() {
        List.copyOf(openWatches).forEach(OpenWatch::close);
    }
}
