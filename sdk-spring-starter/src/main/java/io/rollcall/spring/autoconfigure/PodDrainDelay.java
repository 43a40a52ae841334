package io.rollcall.spring.autoconfigure;

import java.time.Duration;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * The drain delay of a web application whose callers find it in a registry of pods, so that it has no registration.
 * Kubernetes sends SIGTERM while it tells the callers, and the server must outlast that message. This class is
 * thread-safe.
 */
class PodDrainDelay implements ApplicationListener<ApplicationReadyEvent> {
    /** A pod may have spent most of its grace period in a preStop hook, so a longer drain delay does not apply. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private final ApplicationContext context;
    private volatile boolean wasReady;

    PodDrainDelay(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context) {
            wasReady = true;
        }
    }

    /** Returns the delay, which is zero unless one of the registries lists pods. */
    Duration get(boolean discoversPods) {
        Environment environment = context.getEnvironment();
        if (!wasReady
                || !CloudPlatform.KUBERNETES.isActive(environment)
                || !environment.containsProperty("local.server.port")
                || !discoversPods) {
            return Duration.ZERO;
        }
        Duration delay = Binder.get(environment)
                .bind("rollcall.drain-delay", Duration.class)
                .orElseGet(() -> MAX_DELAY);
        return delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY;
    }
}
