package io.rollcall.spring;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import java.util.Optional;
import org.springframework.context.SmartLifecycle;

/**
 * Manages the registration of this application. The application registers after the web server has started. The
 * application drains and deregisters before the web server stops. Clients therefore learn of the shutdown while their
 * requests still succeed. When the context closes, the drain delay passes before Spring stops any scheduler or
 * lifecycle bean. The registration accepts updates until it deregisters, but its status does not return to UP.
 *
 * <p>Inject this bean to update the registered instance at runtime:
 *
 * <pre>{@code
 * registration.current().ifPresent(active -> active.update(instance -> instance.weight(10)));
 * }</pre>
 *
 * <p><b>Concurrency.</b> The bean is thread-safe, and {@link #current()} never blocks.
 *
 * @since 0.1
 */
public interface RollcallRegistration extends SmartLifecycle {
    /**
     * Returns the active registration of this application. The result is empty before startup and after shutdown. The
     * result is also empty if the application has no port or the registry is read-only.
     */
    Optional<Registration> current();

    /**
     * Returns the registered instance. If the application is not registered, returns the instance that it would
     * register. The result is empty if the application has no name or has no port yet.
     */
    Optional<ServiceInstance> instance();

    /**
     * Returns the service name of this application. The name is available before the application registers. An
     * application that does not register needs no name, and the result is then an empty string.
     */
    String service();
}
