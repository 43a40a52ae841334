package io.rollcall.mock.internal.data;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.internal.store.DrainedInstances;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state that survives a restart, in the format of the data file. Immutable.
 *
 * @param format the version of the file format
 * @param instances the instances that have a lease
 * @param drained the instances that an operator is draining; older files omit this field
 */
public record RegistryData(int format, List<RegisteredInstance> instances, Set<DrainedInstances.Instance> drained) {
    private static final int FORMAT = 1;

    public RegistryData(
            int format, List<RegisteredInstance> instances, @Nullable Set<DrainedInstances.Instance> drained) {
        if (format != FORMAT) {
            throw new IllegalArgumentException("format: " + format + " (expected: " + FORMAT + ")");
        }
        this.format = format;
        this.instances = List.copyOf(instances);
        this.drained = drained == null ? Set.of() : Set.copyOf(drained);
    }

    /** Creates the data in the current file format. */
    public static RegistryData of(List<RegisteredInstance> instances, Set<DrainedInstances.Instance> drained) {
        return new RegistryData(FORMAT, instances, drained);
    }

    /** Creates the data with no drained instances. */
    public static RegistryData of(List<RegisteredInstance> instances) {
        return of(instances, Set.of());
    }
}
