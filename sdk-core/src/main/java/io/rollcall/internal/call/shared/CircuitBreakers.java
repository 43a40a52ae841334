package io.rollcall.internal.call.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.ServiceEvictedEvent;
import io.rollcall.model.ServiceInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates one circuit breaker per instance, named {@code service:id}. If a {@link CircuitBreakerRegistry} is
 * configured, this class adds a breaker to it on the first call to an instance. The breaker is removed when the
 * instance leaves.
 *
 * <p><em>Concurrency:</em> thread-safe. Calls acquire the monitor only once per instance.
 */
public final class CircuitBreakers implements InstrumentationListener, AutoCloseable {
    private final @Nullable CircuitBreakerConfig defaultConfig;
    private final Map<String, CircuitBreakerConfig> configByService;
    private final @Nullable CircuitBreakerRegistry registry;
    /** The registered breakers, keyed by service name and then by instance ID. */
    @GuardedBy("this")
    private final Map<String, Map<String, CircuitBreaker>> registeredBreakers = new HashMap<>();

    /**
     * Creates the factory.
     *
     * @param defaultConfig the configuration for services that are not in {@code configByService}, or null for no
     *     breakers
     * @param configByService the configuration for each service; the map must not change. It is not copied, because a
     *     copy would lose its case-insensitive lookup.
     * @param registry receives the breakers, or null
     */
    public CircuitBreakers(
            @Nullable CircuitBreakerConfig defaultConfig,
            Map<String, CircuitBreakerConfig> configByService,
            @Nullable CircuitBreakerRegistry registry) {
        this.defaultConfig = defaultConfig;
        this.configByService = configByService;
        this.registry = registry;
    }

    /** Returns whether any service has circuit breakers. */
    public boolean isEnabled() {
        return defaultConfig != null || !configByService.isEmpty();
    }

    /** Returns the configuration for the instances of {@code service}, or null if they have no breakers. */
    @Nullable
    public CircuitBreakerConfig config(String service) {
        return configByService.getOrDefault(service, defaultConfig);
    }

    /**
     * Creates a circuit breaker in the closed state. If the resilience4j registry already has a breaker for the same
     * instance ID, the new breaker replaces the old one.
     */
    public CircuitBreaker create(ServiceInstance instance, CircuitBreakerConfig config) {
        String name = instance.service() + ":" + instance.id();
        if (registry == null) {
            return CircuitBreaker.of(name, config);
        }
        synchronized (this) {
            registry.remove(name);
            CircuitBreaker breaker = registry.circuitBreaker(name, config);
            registeredBreakers
                    .computeIfAbsent(instance.service(), service -> new HashMap<>())
                    .put(instance.id(), breaker);
            return breaker;
        }
    }

    /**
     * Removes the breakers of all instances that are no longer listed. Checking only the instances that this event
     * removes would not be enough. A call that was still running may have created a breaker after its instance was
     * removed.
     */
    @Override
    public synchronized void onServiceChanged(ServiceChangedEvent event) {
        if (!event.removed().isEmpty() && registeredBreakers.containsKey(event.service())) {
            retainBreakers(
                    event.service(),
                    event.after().instances().stream().map(ServiceInstance::id).collect(Collectors.toSet()));
        }
    }

    @Override
    public synchronized void onServiceEvicted(ServiceEvictedEvent event) {
        retainBreakers(event.service(), Set.of());
    }

    /** Removes all breakers from the registry. */
    @Override
    public synchronized void close() {
        Set.copyOf(registeredBreakers.keySet()).forEach(service -> retainBreakers(service, Set.of()));
    }

    @GuardedBy("this")
    private void retainBreakers(String service, Set<String> ids) {
        Map<String, CircuitBreaker> breakers = registeredBreakers.get(service);
        if (breakers == null || registry == null) {
            return;
        }
        for (String id : Set.copyOf(breakers.keySet())) {
            CircuitBreaker breaker = ids.contains(id) ? null : breakers.remove(id);
            // Remove only our own breaker. Another Rollcall that shares the resilience4j registry may have registered a
            // breaker with the same name.
            if (breaker != null
                    && registry.find(breaker.getName()).filter(breaker::equals).isPresent()) {
                registry.remove(breaker.getName());
            }
        }
        if (breakers.isEmpty()) {
            registeredBreakers.remove(service);
        }
    }
}
