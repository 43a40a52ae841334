package io.rollcall.loadbalancer.policy;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits each caller to {@code size} instances of a service. This technique is also known as subsetting or aperture.
 * The instances are chosen by hashing the caller's name. A caller therefore keeps its instances after a restart, and
 * different callers get different instances.
 *
 * <p>Use this setting if connecting every caller to every instance is too expensive. To select instances by metadata,
 * use {@link io.rollcall.loadbalancer.route.Subset} instead. This class is immutable and thread-safe.
 *
 * <p>If each caller is registered with its name as the id, the callers are balanced over the instances until callers
 * times instances exceeds 4 million.
 *
 * <p>An instance normally gets at most 5% above its fair share of the callers, and with zones about twice its share.
 *
 * @since 0.1
 */
public final class InstancesPerCaller {
    private static final InstancesPerCaller DISABLED = new InstancesPerCaller(Integer.MAX_VALUE, null);

    private final int size;
    private final @Nullable String caller;

    private InstancesPerCaller(int size, @Nullable String caller) {
        this.size = size;
        this.caller = caller;
    }

    /** Returns settings that let a caller use all instances. This is the default. */
    public static InstancesPerCaller disabled() {
        return DISABLED;
    }

    /**
     * Returns settings that limit {@code caller} to {@code size} instances.
     *
     * @param caller a unique name for this caller, preferably its instance id
     * @throws IllegalArgumentException if {@code size} is less than 1 or {@code caller} is empty
     */
    public static InstancesPerCaller of(int size, String caller) {
        Objects.requireNonNull(caller, "caller");
        return new InstancesPerCaller(
                PolicyChecks.requireAtLeast("size", size, 1), PolicyChecks.requireNonEmpty("caller", caller));
    }

    /** Returns whether subsetting is enabled. */
    public boolean isEnabled() {
        return caller != null;
    }

    /** Returns the maximum number of instances that a caller uses. */
    public int size() {
        return size;
    }

    /** Returns the unique name of this caller, or null if subsetting is disabled. */
    public @Nullable String caller() {
        return caller;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof InstancesPerCaller that && size == that.size && Objects.equals(caller, that.caller);
    }

    @Override
    public int hashCode() {
        return Objects.hash(size, caller);
    }

    @Override
    public String toString() {
        return isEnabled() ? size + " for " + caller : "off";
    }
}
