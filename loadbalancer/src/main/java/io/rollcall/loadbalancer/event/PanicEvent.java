package io.rollcall.loadbalancer.event;

/**
 * Ejected instances of a destination get calls, because the other instances are overloaded or there are none.
 *
 * @param service the service
 * @param destination the destination, as {@code explain} names it
 * @param healthy how many are not ejected
 * @param instances how many there are
 * @since 0.1
 */
public record PanicEvent(String service, String destination, int healthy, int instances) {}
