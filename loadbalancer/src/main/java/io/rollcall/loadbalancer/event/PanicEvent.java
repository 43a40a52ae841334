package io.rollcall.loadbalancer.event;

/**
 * Signals that a route destination sends calls to ejected instances (panic mode). This happens if the route can reach
 * no healthy instance, or if the destination's healthy instances are overloaded.
 *
 * @param service the name of the service
 * @param destination the name of the destination in the output of {@code explain()}
 * @param healthy the number of instances that are not ejected
 * @param instances the number of instances that receive the calls of the destination
 * @since 0.1
 */
public record PanicEvent(String service, String destination, int healthy, int instances) {}
