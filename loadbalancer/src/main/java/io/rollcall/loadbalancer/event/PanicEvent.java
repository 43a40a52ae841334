package io.rollcall.loadbalancer.event;

/**
 * Signals that a route destination sends calls to ejected instances (panic mode). This happens if the destination has
 * no healthy instances, or if its healthy instances are overloaded.
 *
 * @param service the name of the service
 * @param destination the name of the destination in the output of {@code explain()}
 * @param healthy the number of instances that are not ejected
 * @param instances the total number of instances in the destination
 * @since 0.1
 */
public record PanicEvent(String service, String destination, int healthy, int instances) {}
