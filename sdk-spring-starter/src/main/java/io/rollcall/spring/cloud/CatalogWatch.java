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
 * Publishes a {@link HeartbeatEvent} when the {@link CloudCatalog} has changed, and only then; Spring Cloud Gateway's
 * routes by discovery and Spring Boot Admin need it. Instances are pushed; the names of services are requested
 * periodically.
 *
 * <p><b>Concurrency.</b> One separate thread makes the requests and publishes the events while this runs: listeners may
 * block, and no thread of the SDK waits for them.
 */
class CatalogWatch implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogWatch.class);

    private final CloudCatalog catalog;
    private final ApplicationEventPublisher events;
    private final Duration interval;
    private @Nullable ScheduledExecutorService thread;
    private long published;

    /** @param interval the time between two requests for the names of services; zero turns the watch off */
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

    /** A failure must not end the schedule. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (Throwable e) { // Also an Error, for example of a listener with a missing class.
            LOG.warn("A listener for a change of the services failed; further changes are still published.", e);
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
