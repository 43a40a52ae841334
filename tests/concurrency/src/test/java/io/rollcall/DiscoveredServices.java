package io.rollcall;

import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.discovery.Discovery;

/** Gives scenarios the package-private constructor, so that they can supply the timers of a service. */
public final class DiscoveredServices {
    private DiscoveredServices() {}

    public static DiscoveredService create(String name, Discovery discovery, CallEnvironment calls) {
        return new DiscoveredService(name, discovery, calls);
    }
}
