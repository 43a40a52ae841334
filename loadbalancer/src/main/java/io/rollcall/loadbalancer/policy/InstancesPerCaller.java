package io.rollcall.loadbalancer.policy;

import org.jspecify.annotations.Nullable;

/**
 * Limits each caller to {@code size} instances of a service. This technique is also known as subsetting or aperture.
 * The instances are chosen by hashing the caller's name. A caller therefore keeps its instances after a restart, and
 * different callers get different instances.
 *
 * <p>Use this setting if connecting every caller to every instance is too expensive. To select instances by metadata,
 * use {@link io.rollcall.loadbalancer.route.Subset} instead. This record is immutable and thread-safe. Use the factory
 * methods, because the constructor may change between versions.
 *
 * @param size the maximum number of instances that a caller uses
 * @param caller the unique name of this caller, or null if subsetting is disabled
 * @since 0.1
 */
public record InstancesPerCaller(int size, @Nullable String caller) {
    private static final InstancesPerCaller OFF = new InstancesPerCaller(Integer.MAX_VALUE, null);

    /** Returns settings that let a caller use all instances. This is the default. */
    public static InstancesPerCaller off() {
        return OFF;
    }

    /**
     * Returns settings that limit {@code caller} to {@code size} instances.
     *
     * @param caller a unique name for this caller, preferably its instance id
     * @throws IllegalArgumentException if {@code size} is less than 1 or {@code caller} is empty
     */
    public static InstancesPerCaller of(int size, String caller) {
        return new InstancesPerCaller(PolicyChecks.atLeast("size", size, 1), PolicyChecks.notEmpty("caller", caller));
    }

    /** Returns whether subsetting is enabled. */
    public boolean isOn() {
        return caller != null;
    }

    @Override
    public String toString() {
        return isOn() ? size + " for " + caller : "off";
    }
}
