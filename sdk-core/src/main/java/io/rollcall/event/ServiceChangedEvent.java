package io.rollcall.event;

import io.rollcall.model.Internal;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Signals that the instances of a service have changed. Instances are matched by id. An instance counts as changed if
 * any other property differs, including its metadata.
 *
 * @param before the previous snapshot
 * @param after the new snapshot
 * @param added the new instances
 * @param removed the last known state of the instances that are no longer listed
 * @param changed the new state of the instances that have changed
 * @since 0.1
 */
public record ServiceChangedEvent(
        ServiceSnapshot before,
        ServiceSnapshot after,
        List<ServiceInstance> added,
        List<ServiceInstance> removed,
        List<ServiceInstance> changed) {

    /** Creates an event with unmodifiable copies of the lists. */
    public ServiceChangedEvent {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
        changed = List.copyOf(changed);
    }

    /**
     * Returns an event that describes the differences between two snapshots of a service.
     *
     * @hidden
     */
    @Internal
    public static ServiceChangedEvent between(ServiceSnapshot before, ServiceSnapshot after) {
        Objects.requireNonNull(before, "between: before");
        Objects.requireNonNull(after, "between: after");
        List<ServiceInstance> oldInstances = before.instances();
        List<ServiceInstance> newInstances = after.instances();
        int minSize = Math.min(oldInstances.size(), newInstances.size());
        // Most changes affect only one instance. Skip the equal instances at the start and at the end of both lists,
        // and match only the remaining instances by id.
        int prefixLength = 0;
        while (prefixLength < minSize && oldInstances.get(prefixLength).equals(newInstances.get(prefixLength))) {
            prefixLength++;
        }
        int suffixLength = 0;
        while (suffixLength < minSize - prefixLength
                && oldInstances
                        .get(oldInstances.size() - 1 - suffixLength)
                        .equals(newInstances.get(newInstances.size() - 1 - suffixLength))) {
            suffixLength++;
        }
        Map<String, ServiceInstance> unmatchedById = new HashMap<>();
        oldInstances
                .subList(prefixLength, oldInstances.size() - suffixLength)
                .forEach(instance -> unmatchedById.put(instance.id(), instance));
        List<ServiceInstance> added = new ArrayList<>();
        List<ServiceInstance> changed = new ArrayList<>();
        for (ServiceInstance instance : newInstances.subList(prefixLength, newInstances.size() - suffixLength)) {
            ServiceInstance oldInstance = unmatchedById.remove(instance.id());
            if (oldInstance == null) {
                added.add(instance);
            } else if (!oldInstance.equals(instance)) {
                changed.add(instance);
            }
        }
        return new ServiceChangedEvent(before, after, added, List.copyOf(unmatchedById.values()), changed);
    }

    /** Returns the name of the service. */
    public String service() {
        return after.service();
    }

    /** Returns whether no instance was added, removed or changed. */
    public boolean isEmpty() {
        return added.isEmpty() && removed.isEmpty() && changed.isEmpty();
    }
}
