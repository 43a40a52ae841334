package io.rollcall.mock;

/** Configures registries with low memory limits. The default limits derive from the heap size, which no test fills. */
public final class SmallMemory {
    private SmallMemory() {}

    /**
     * Sets low memory limits on the builder.
     *
     * @param subscriptions the limit in bytes for event stream subscriptions
     * @param unsent the limit in bytes for data that clients have not read yet
     */
    public static MockRegistryBuilder of(MockRegistryBuilder registry, long subscriptions, long unsent) {
        registry.config.subscriptionBytes = subscriptions;
        registry.config.unsentBytes = unsent;
        return registry;
    }
}
