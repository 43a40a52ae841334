package io.rollcall.testing;

import io.rollcall.internal.registry.http.HttpRegistryProvider;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.testing.LossyProxy.Action;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A real backend whose endpoint can fail. For HTTP, a {@link LossyProxy} drops or delays single requests, and drops
 * responses. For other protocols, each call of the backend counts as one request. One thread at a time may call this
 * class.
 */
final class FaultyEndpoint implements RegistryBackend {
    private static final int NO_DELAY = Integer.MAX_VALUE;

    private final RegistryBackend backend;
    private final @Nullable LossyProxy proxy;
    private final BiConsumer<FaultyEndpoint, ServiceInstance> onWrite;
    private final AtomicInteger responsesUntilLoss = new AtomicInteger();
    private final AtomicInteger requestsOfCall = new AtomicInteger();
    private final Queue<Runnable> delayedRequests = new ConcurrentLinkedQueue<>();
    private volatile int firstDelayedRequest = NO_DELAY;
    private volatile boolean down;

    final AtomicInteger requests = new AtomicInteger();
    int registrations;
    int heartbeats;
    int checks;

    /** @param onWrite is called after each confirmed write */
    FaultyEndpoint(
            URI url, boolean usesHttp, BackendContext context, BiConsumer<FaultyEndpoint, ServiceInstance> onWrite)
            throws IOException {
        this.proxy = usesHttp ? new LossyProxy(url, this::onRequest, this::passResponse, delayedRequests::add) : null;
        this.backend = connect(proxy == null ? url : proxy.uri(), context);
        this.onWrite = onWrite;
    }

    /** Creates a backend that, unlike those of {@code Backends}, keeps the scope of {@code context}. */
    static RegistryBackend connect(URI url, BackendContext context) {
        for (RegistryBackendProvider provider : ServiceLoader.load(RegistryBackendProvider.class)) {
            if (provider.schemes().contains(url.getScheme())) {
                return provider.create(url, context);
            }
        }
        return new HttpRegistryProvider().create(url, context);
    }

    void setDown(boolean down) {
        this.down = down;
        responsesUntilLoss.set(0);
        firstDelayedRequest = NO_DELAY;
    }

    boolean isDown() {
        return down;
    }

    /** Loses a future response, and is down from then on. The next response has the number 1. */
    void loseResponse(int number) {
        responsesUntilLoss.set(proxy == null ? 1 : number);
    }

    /** Delays a request of each call from now on, so that the call fails. A call's first request has the number 1. */
    void delayRequests(int number) {
        firstDelayedRequest = proxy == null ? 1 : number;
    }

    /** Removes the delayed requests, and returns the tasks that deliver them. */
    List<Runnable> takeDelayedRequests() {
        List<Runnable> deliveries = List.copyOf(delayedRequests);
        delayedRequests.clear();
        return deliveries;
    }

    void resetCounts() {
        requests.set(0);
        registrations = 0;
        heartbeats = 0;
        checks = 0;
    }

    private Action onRequest() {
        requests.incrementAndGet();
        if (down) {
            return Action.DROP;
        }
        return requestsOfCall.incrementAndGet() >= firstDelayedRequest ? Action.DELAY : Action.PASS;
    }

    private boolean passResponse() {
        if (responsesUntilLoss.decrementAndGet() == 0) {
            down = true;
        }
        return !down;
    }

    private <T> T write(ServiceInstance instance, Supplier<T> call) {
        requestsOfCall.set(0);
        Action action = proxy == null ? onRequest() : Action.PASS;
        if (action == Action.DROP) {
            throw new RegistryException(RegistryException.Kind.UNAVAILABLE, "the endpoint is down");
        }
        if (action == Action.DELAY) {
            delayedRequests.add(() -> callLate(call));
            throw new RegistryException(RegistryException.Kind.TIMEOUT, "the request is delayed");
        }
        T result = call.get();
        if (proxy == null && !passResponse()) {
            throw new RegistryException(RegistryException.Kind.TIMEOUT, "the response is lost");
        }
        onWrite.accept(this, instance);
        return result;
    }

    private static void callLate(Supplier<?> call) {
        try {
            call.get();
        } catch (RegistryException e) {
            // Nobody waits for the response to a delayed request.
        }
    }

    @Override
    public Lease register(ServiceInstance instance) {
        registrations++;
        return write(instance, () -> backend.register(instance));
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        heartbeats++;
        return write(instance, () -> backend.renew(instance));
    }

    @Override
    public void deregister(ServiceInstance instance) {
        write(instance, () -> {
            backend.deregister(instance);
            return true;
        });
    }

    @Override
    public boolean isRegistered(ServiceInstance instance) {
        checks++;
        requestsOfCall.set(0);
        return backend.isRegistered(instance);
    }

    @Override
    public void release(ServiceInstance instance) {
        backend.release(instance);
    }

    @Override
    public Set<Capability> capabilities() {
        return backend.capabilities();
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView cachedView) {
        return backend.fetch(service, cachedView);
    }

    @Override
    public List<String> services() {
        return backend.services();
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        return backend.watch(services, listener);
    }

    @Override
    public void close() {
        backend.close();
        if (proxy != null) {
            proxy.close();
        }
    }
}
