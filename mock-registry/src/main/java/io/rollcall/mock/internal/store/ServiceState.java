package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import java.util.List;
import java.util.Set;

/** The payload of an event, which is either a full snapshot of a service or its incremental changes. Immutable. */
public sealed interface ServiceState permits Snapshot, ServiceChanges {
    /** Returns the service name. */
    String serviceName();

    /** Returns the revision, which increases only when this service changes. */
    long revision();

    /** Returns the instances, sorted by ID. Incremental changes contain only added and modified instances. */
    List<RegisteredInstance> instances();

    /** Returns the IDs of all instances of the service that are still listed although their lease is overdue. */
    Set<String> suspects();

    /** Returns a conservative estimate of the instances' JSON size, in bytes. */
    long size();

    /** Returns the cached serialized forms of this state. */
    Rendered rendered();

    /** Returns whether the instance is still listed although its lease is overdue. */
    default boolean isSuspect(RegisteredInstance instance) {
        return suspects().contains(instance.id());
    }

    /**
     * The serialized forms of a state. Each form is created on first use.
     *
     * @param event the state as a server-sent event
     * @param gzipEvent the compressed event
     * @param gzipList the compressed JSON instance list, used only for snapshots
     */
    record Rendered(SharedBytes event, SharedBytes gzipEvent, SharedBytes gzipList) {
        Rendered() {
            this(new SharedBytes(), new SharedBytes(), new SharedBytes());
        }
    }
}
