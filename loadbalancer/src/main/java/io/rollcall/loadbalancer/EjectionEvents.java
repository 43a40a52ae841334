package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Ejections and returns that are not published yet. They are published after the resulting plan is in force, so that no
 * call goes to an instance after listeners were notified of its ejection.
 *
 * <p><em>Concurrency:</em> every method runs under the balancer's lock.
 */
final class EjectionEvents {
    private final List<Consumer<LoadBalancerListener>> unpublished = new ArrayList<>();

    void ejected(ServiceInstance instance, String reason, long nanos) {
        InstanceEjectedEvent event = new InstanceEjectedEvent(instance, reason, Duration.ofNanos(nanos));
        unpublished.add(listener -> listener.onEjected(event));
    }

    void returned(ServiceInstance instance) {
        InstanceReturnedEvent event = new InstanceReturnedEvent(instance);
        unpublished.add(listener -> listener.onReturned(event));
    }

    void healthChanged(ServiceInstance instance, boolean degraded, String reason) {
        InstanceHealthEvent event = new InstanceHealthEvent(instance, degraded, reason);
        unpublished.add(listener -> listener.onHealthChanged(event));
    }

    /** Publishes the events since the last time. */
    void publish(LoadBalancerListener listener) {
        List<Consumer<LoadBalancerListener>> events = List.copyOf(unpublished);
        unpublished.clear();
        events.forEach(event -> event.accept(listener));
    }
}
