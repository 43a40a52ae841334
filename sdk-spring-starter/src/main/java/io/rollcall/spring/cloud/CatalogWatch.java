package io.rollcall.spring.cloud;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} whenever the {@link CloudCatalog} changes. Spring Cloud Gateway's discovery routes
 * and Spring Boot Admin depend on this event. The list of services is polled, because the registry only pushes changes
 * to instances.
 *
 * <p><b>Concurrency.</b> A dedicated thread polls the registry and publishes the events. A listener that blocks
 * therefore does not delay any SDK thread.
 */
class CatalogWatch implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogWatch.class);

    private final CloudCatalog catalog;
    private final ApplicationEventPublisher events;
    private final Duration interval;
    private @Nullable ScheduledExecutorService thread;
    private long published;

    /**
     * Creates the watch without starting it.
     *
     * @param interval the interval for polling the list of services, or zero to disable the watch
     */
    CatalogWatch(CloudCatalog catalog, ApplicationEventPublisher events, Duration interval) {
        this.catalog = catalog;
        this.events = events;
        this.interval = interval;
    }

    @Override
    public synchronized void start() {
        if (thread != null || interval.isZero()) {
            return;
        }
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(CatalogWatch::newThread);
        thread = started;
        started.scheduleWithFixedDelay(() -> guarded(catalog::publish), 0, interval.toNanos(), TimeUnit.NANOSECONDS);
        catalog.onChange(() -> started.execute(() -> guarded(this::publish)));
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "rollcall-catalog");
        thread.setDaemon(true);
        return thread;
    }

    /** Runs {@code work} and logs any failure, because an uncaught exception would cancel the periodic task. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (Throwable e) { // Includes errors such as a listener's NoClassDefFoundError.
            LOG.warn("A HeartbeatEvent listener failed. Later service changes will still be published.", e);
        }
    }

    private void publish() {
        long version = catalog.version();
        if (version != published) {
            published = version;
            events.publishEvent(new HeartbeatEvent(this, version));
        }
    }

    @Override
    public synchronized void stop() {
        ScheduledExecutorService started = thread;
        if (started != null) {
            catalog.onChange(() -> {});
            started.shutdownNow();
            thread = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return thread != null;
    }
}
