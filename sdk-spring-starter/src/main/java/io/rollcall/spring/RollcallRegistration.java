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
 * The registration of this application: it registers once the web server listens, and drains and deregisters before the
 * web server starts to stop, so that callers are notified while they are still served. Inject it to change the
 * registered instance at run time:
 *
 * <pre>{@code
 * registration.current().ifPresent(me -> me.update(instance -> instance.weight(10)));
 * }</pre>
 *
 * <p><b>Concurrency.</b> Threadsafe. It starts and stops under its lock, one at a time. The current registration and
 * the status by readiness are volatile: {@link #current()} reads one field, and a status that changes while the
 * registration starts is applied once it has started.
 *
 * @since 0.1
 */
public class RollcallRegistration implements SmartLifecycle {
    /** Starts after web servers, and stops before them. */
    private static final int PHASE = WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 512;

    private static final Logger LOG = LoggerFactory.getLogger(RollcallRegistration.class);

    private final Rollcall rollcall;
    private final OwnInstance own;
    /** Looked up when they are called, as the customizers: some of them use the registration themselves. */
    private final ObjectProvider<RegistrationListener> listeners;

    private final ObjectProvider<RegistrationOptionsCustomizer> customizers;
    private volatile InstanceStatus ready;
    private volatile @Nullable Registration registration;

    /** @param initialStatus the status until {@link #readiness} is called */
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
     * The registration of this application, or empty before it starts, after it has stopped, and if there is no port to
     * register or the registry does not accept registrations.
     */
    public Optional<Registration> current() {
        return Optional.ofNullable(registration);
    }

    /**
     * The instance as it is registered or, without a registration, as it would be registered now; empty if there is no
     * port yet.
     */
    public Optional<ServiceInstance> instance() {
        Registration current = registration;
        return current != null
                ? Optional.of(current.instance())
                : own.listens() ? Optional.of(own.describe()) : Optional.empty();
    }

    /** The name of the service, which is known from the beginning. */
    public String service() {
        return own.service();
    }

    @Override
    public synchronized void start() {
        if (registration != null) {
            return;
        }
        if (!rollcall.capabilities().contains(Capability.REGISTRATION)) {
            LOG.info("This application is not registered, because its registry only lists instances: the platform, or"
                    + " the author of its entries, adds them. It can still call other services. Next: to"
                    + " silence this message, set rollcall.registration.enabled=false.");
            return;
        }
        if (!own.listens()) {
            LOG.atLevel(own.importance())
                    .log("This application is not registered, because it has no port. It can still call other services."
                            + " Next: to register it without a web server of Spring Boot, set rollcall.instance.port.");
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

    /** Drains and deregisters, and blocks until that is done. */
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

    /** Deregisters on another thread, so that the context can give up when its shutdown timeout has passed. */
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

    /** Applies the application's readiness. The status is STARTING until the application first accepts traffic. */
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

    /** Changes the registered instance, if there is one. */
    void update(Consumer<ServiceInstance.Builder> change) {
        Registration current = registration;
        if (current != null) {
            update(current, change);
        }
    }

    /** Sets the status {@code now} if it is {@code before}: otherwise the application itself has set a status. */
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
            LOG.debug("The registration has ended; it no longer changes.", e);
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

    /** No, as with Boot's web server: a paused test context keeps serving, and stays registered. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
