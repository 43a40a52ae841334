package io.rollcall.spring;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.Capability;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Manages the registration of this application. The application registers after the web server has started. It drains
 * and deregisters before the web server stops, so clients are notified while their requests still succeed.
 *
 * <p>Inject this bean to update the registered instance at runtime:
 *
 * <pre>{@code
 * registration.current().ifPresent(me -> me.update(instance -> instance.weight(10)));
 * }</pre>
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Starting and stopping are synchronized, and {@link #current()}
 * never blocks. If the readiness state changes while the registration is starting, the new status is applied afterward.
 *
 * @since 0.1
 */
public class RollcallRegistration implements SmartLifecycle {
    /** The lifecycle phase, which starts after the web server and stops before it. */
    private static final int PHASE = WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 512;

    private static final Logger LOG = LoggerFactory.getLogger(RollcallRegistration.class);

    private final Rollcall rollcall;
    private final OwnInstance own;
    /** Listeners and customizers are resolved lazily, because some of them depend on this bean. */
    private final ObjectProvider<RegistrationListener> listeners;

    private final ObjectProvider<RegistrationOptionsCustomizer> customizers;
    private volatile InstanceStatus ready;
    private volatile @Nullable Registration registration;

    /**
     * Creates the bean without registering the application.
     *
     * @param initialStatus the status to use until {@link #readiness} is called
     */
    RollcallRegistration(
            Rollcall rollcall,
            OwnInstance own,
            ObjectProvider<RegistrationListener> listeners,
            ObjectProvider<RegistrationOptionsCustomizer> customizers,
            InstanceStatus initialStatus) {
        this.rollcall = rollcall;
        this.own = own;
        this.listeners = listeners;
        this.customizers = customizers;
        this.ready = initialStatus;
    }

    /**
     * Returns the active registration of this application. The result is empty before startup and after shutdown. The
     * result is also empty if the application has no port or the registry is read-only.
     */
    public Optional<Registration> current() {
        return Optional.ofNullable(registration);
    }

    /**
     * Returns the registered instance. If the application is not registered, returns the instance that it would
     * register. The result is empty if the application has no port yet.
     */
    public Optional<ServiceInstance> instance() {
        Registration current = registration;
        return current != null
                ? Optional.of(current.instance())
                : own.listens() ? Optional.of(own.describe()) : Optional.empty();
    }

    /** Returns the service name of this application. The name is available before the application registers. */
    public String service() {
        return own.service();
    }

    @Override
    public synchronized void start() {
        if (registration != null) {
            return;
        }
        if (!rollcall.capabilities().contains(Capability.REGISTRATION)) {
            LOG.info("This application is not registered, because its registry only lists instances and does not"
                    + " accept registrations. The application can still call other services. Next: to"
                    + " silence this message, set rollcall.registration.enabled=false.");
            return;
        }
        if (!own.listens()) {
            LOG.atLevel(own.importance())
                    .log("This application is not registered, because it has no port. It can still call other services."
                            + " Next: to register an application without an embedded web server, set rollcall.instance.port.");
            return;
        }
        InstanceStatus initial = ready;
        ServiceInstance instance = own.describe().toBuilder().status(initial).build();
        for (RegistrationListener listener : listeners.orderedStream().toList()) {
            instance = listener.beforeStart(instance);
        }
        Registration started = rollcall.register(
                instance, options -> customizers.orderedStream().forEach(customizer -> customizer.customize(options)));
        registration = started;
        replace(started, initial, ready);
        listeners.orderedStream().forEach(listener -> listener.afterStart(started));
    }

    /** Drains and deregisters the application. Blocks until both steps are complete. */
    @Override
    public synchronized void stop() {
        Registration current = registration;
        if (current != null) {
            listeners.orderedStream().forEach(listener -> listener.beforeStop(current));
            current.close();
            registration = null;
            listeners.orderedStream().forEach(listener -> listener.afterStop(current));
        }
    }

    /** Deregisters on a separate thread, so that Spring can stop waiting when the shutdown timeout expires. */
    @Override
    public void stop(Runnable callback) {
        Thread thread = new Thread(
                () -> {
                    try {
                        stop();
                    } finally {
                        callback.run();
                    }
                },
                "rollcall-deregistration");
        thread.start();
    }

    /**
     * Updates the status after a readiness change. The status remains STARTING until the application first accepts
     * traffic.
     */
    void readiness(boolean accepting) {
        InstanceStatus before = ready;
        if (!accepting && before == InstanceStatus.STARTING) {
            return;
        }
        InstanceStatus now = accepting ? InstanceStatus.UP : InstanceStatus.DRAINING;
        ready = now;
        Registration current = registration;
        if (current != null) {
            replace(current, before, now);
        }
    }

    /** Updates the registered instance. Does nothing if the application is not registered. */
    void update(Consumer<ServiceInstance.Builder> change) {
        Registration current = registration;
        if (current != null) {
            update(current, change);
        }
    }

    /**
     * Changes the status from {@code before} to {@code now}. Keeps any other status, because the application has set it
     * explicitly.
     */
    private static void replace(Registration current, InstanceStatus before, InstanceStatus now) {
        if (before != now) {
            update(current, instance -> {
                if (instance.build().status() == before) {
                    instance.status(now);
                }
            });
        }
    }

    private static void update(Registration current, Consumer<ServiceInstance.Builder> change) {
        try {
            current.update(change);
        } catch (IllegalStateException e) {
            LOG.debug("Ignored an update because the registration is closed.", e);
        }
    }

    @Override
    public boolean isRunning() {
        return registration != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Returns false, because a paused test context keeps its web server running and must stay registered. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
