package io.rollcall.loadbalancer.event;

import io.rollcall.model.Experimental;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;

/**
 * Receives the events of one load balancer. Every method does nothing by default. An application that uses
 * {@code Rollcall} implements {@code RollcallListener} instead, and adds it with {@code RollcallBuilder.listener}.
 *
 * <p>Each method runs on the thread that caused the event, sometimes under the balancer's lock. Implementations must be
 * fast and thread-safe, and must not call the balancer. If a method throws an exception, the balancer continues, and
 * logs only the first such failure.
 *
 * <p>{@link #onSelected}, {@link #onFinished}, {@link #onNoInstance}, {@link #onLaneMissed} and {@link #onTransferred}
 * can run for every call. To avoid allocation, these methods take plain arguments instead of an event object.
 *
 * @since 0.1
 */
public interface LoadBalancerListener {
    /** A listener that ignores all events and adds no overhead. */
    LoadBalancerListener NONE = new LoadBalancerListener() {};

    /** Called when {@code instance} is selected for a call. */
    @Experimental
    default void onSelected(ServiceInstance instance) {}

    /** Called when a call fails because {@code service} has no eligible instance. */
    @Experimental
    default void onNoInstance(String service) {}

    /**
     * Called when a call asks for a {@linkplain io.rollcall.loadbalancer.policy.ServicePolicy.Builder#laneHeader lane}
     * (a named group of instances) but goes to an instance outside that lane. This event follows {@link #onSelected}.
     *
     * @param hasInstances true if the lane has instances, but all of them are ejected, draining or down
     */
    @Experimental
    default void onLaneMissed(String service, boolean hasInstances) {}

    /** Called when a call has exchanged {@code bytes} bytes with {@code instance}, possibly several times per call. */
    @Experimental
    default void onTransferred(ServiceInstance instance, long bytes) {}

    /** Called when a call to {@code instance} has completed, including its response body. */
    @Experimental
    default void onFinished(ServiceInstance instance, Outcome outcome) {}

    /** Called when an instance becomes degraded or recovers. */
    default void onInstanceHealthChanged(InstanceHealthChangedEvent event) {}

    /** Called when an instance is ejected. New calls avoid the instance, except in panic mode. */
    default void onInstanceEjected(InstanceEjectedEvent event) {}

    /** Called when an ejected instance receives calls again. */
    default void onInstanceReturned(InstanceReturnedEvent event) {}

    /**
     * Called when a route destination is in panic mode, which means that it sends calls to ejected instances. The event
     * repeats each time the balancer recompiles its routing plan.
     */
    default void onPanic(PanicEvent event) {}

    /** Called when the balancer has compiled a new routing plan, after any {@link #onPanic} events for that plan. */
    @Experimental
    default void onPlanCompiled(PlanCompiledEvent event) {}

    /** Called when the strategy fails and a fallback takes over, and again when the strategy recovers. */
    @Experimental
    default void onStrategyFailure(StrategyFailureEvent event) {}
}
