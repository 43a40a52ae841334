package io.rollcall.mock.instance;

/**
 * A summary of a service that has registered instances.
 *
 * @param name the service name
 * @param instances the number of instances, at least 1
 * @param revision a number that increases with each change to the service
 * @since 0.1
 */
public record RegisteredService(String name, int instances, long revision) {}
