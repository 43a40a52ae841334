package io.rollcall.internal.discovery;

import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks with one request whether the watched services of a registry have changed. The check runs shortly before a
 * service is due to be fetched. If the registry confirms that a service is unchanged, the next fetch of that service is
 * postponed by one TTL. All other services keep their fetch schedule, so a failed or slow check delays no fetch.
 *
 * <p><em>Concurrency:</em> only the periodic sweep calls {@link #tick}. At most one check runs on the executor at a
 * time.
 */
final class BatchCheck {
    private static final Logger LOG = LoggerFactory.getLogger(BatchCheck.class);
    /**
     * The minimum number of services for a batch check. For fewer services, individual requests may be cheaper than one
     * response about the whole registry.
     */
    static final int MIN_SERVICES = 10;

    private final int registry;
    private final RegistryBackend backend;
    private final Executor executor;
    private final Map<String, CachedService> services;
    private final long periodNanos;
    /**
     * A check starts if a fetch is due within this time. The value exceeds the interval between checks, to leave time
     * for the request.
     */
    private final long lookaheadNanos;

    private final AtomicBoolean running = new AtomicBoolean();
    private long nextNanos;

    BatchCheck(
            int registry,
            RegistryBackend backend,
            Executor executor,
            Map<String, CachedService> services,
            Duration ttl,
            long nowNanos) {
        this.registry = registry;
        this.backend = backend;
        this.executor = executor;
        this.services = services;
        this.periodNanos = ttl.toNanos() / 6;
        this.lookaheadNanos = ttl.toNanos() / 4;
        this.nextNanos = nowNanos + periodNanos;
    }

    void tick(long nowNanos) {
        if (nowNanos - nextNanos < 0 || services.size() < MIN_SERVICES || !backend.supportsBatchCheck()) {
            return;
        }
        nextNanos = nowNanos + periodNanos;
        long horizon = nowNanos + lookaheadNanos;
        if (!running.get() && services.values().stream().anyMatch(s -> s.needsCheck(registry, horizon))) {
            executor.execute(this::check);
        }
    }

    private void check() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        try {
            List<ServiceView> known = new ArrayList<>();
            services.values().forEach(service -> service.checkableView(registry).ifPresent(known::add));
            Set<String> unchanged = known.isEmpty() ? Set.of() : backend.unchanged(known);
            for (ServiceView view : known) {
                CachedService service = services.get(view.service());
                if (service != null && unchanged.contains(view.service())) {
                    service.checked(registry, view);
                }
            }
        } catch (RuntimeException e) {
            LOG.debug("The batch check failed; fetching services individually.", e);
        } finally {
            running.set(false);
        }
    }
}
