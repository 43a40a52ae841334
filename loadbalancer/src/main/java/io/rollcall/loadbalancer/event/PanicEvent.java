package io.rollcall.loadbalancer.event;

/**
 * Signals that a destination sends calls to ejected instances, because its healthy instances are overloaded or it has
 * none.
 *
 * @param service the name of the service
 * @param destination the name of the destination in the output of {@code explain()}
 * @param healthy the number of instances that are not ejected
 * @param instances the total number of instances in the destination
 * @since 0.1
 */
public record PanicEvent(String service, String destination, int healthy, int instances) {}
