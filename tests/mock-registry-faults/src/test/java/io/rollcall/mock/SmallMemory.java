package io.rollcall.mock;

/** Configures registries with low memory limits. The default limits derive from the heap size, which no test fills. */
public final class SmallMemory {
    private SmallMemory() {}

    /**
     * Sets low memory limits on the builder.
     *
     * @param subscriptionBytes the limit in bytes for event stream subscriptions
     * @param unsentBytes the limit in bytes for data that clients have not read yet
     */
    public static MockRegistryBuilder of(MockRegistryBuilder registry, long subscriptionBytes, long unsentBytes) {
        registry.config.subscriptionBytes = subscriptionBytes;
        registry.config.unsentBytes = unsentBytes;
        return registry;
    }
}
