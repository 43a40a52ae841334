package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RejectedRequestException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tracks the number and memory of instances across all services, and enforces the limits. Thread-safe. */
final class Capacity {
    private final StoreLimits limits;
    private final AtomicInteger instances = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    Capacity(StoreLimits limits) {
        this.limits = limits;
    }

    void release(int count, long memory) {
        instances.addAndGet(-count);
        bytes.addAndGet(-memory);
    }

    int instances() {
        return instances.get();
    }

    long bytes() {
        return bytes.get();
    }

    /**
     * Reserves capacity for an instance. If the instance replaces another instance, only the difference in size is
     * reserved. The caller must hold the service entry's lock.
     *
     * @throws RejectedRequestException if a limit would be exceeded, in which case nothing is reserved
     */
    void reserve(ServiceEntry entry, InstanceSize size, @Nullable Lease existing) {
        InstanceSize previousSize = existing == null ? new InstanceSize(0, 0) : existing.size();
        if (entry.jsonBytes() + size.json() - previousSize.json() > limits.serviceBytes()) {
            throw RejectedRequestException.full(
                    "serviceName",
                    "the list of " + entry.name() + " is full",
                    limits.serviceBytes() + " bytes of instances",
                    "Deregister instances of the service, or send less metadata.");
        }
        long memory = size.memory() - previousSize.memory();
        if (bytes.addAndGet(memory) > limits.bytes() && memory > 0) {
            bytes.addAndGet(-memory);
            throw RejectedRequestException.full(
                    "instances",
                    "all of " + limits.bytes() + " bytes are used",
                    limits.bytes() + " bytes",
                    "Deregister instances or send less metadata, or start the registry with a larger heap.");
        }
        if (existing == null && instances.incrementAndGet() > limits.instances()) {
            release(1, memory);
            throw RejectedRequestException.full(
                    "instances",
                    limits.instances() + " are registered",
                    Integer.toString(limits.instances()),
                    "Deregister instances that are not needed, or start the registry with a higher maximum.");
        }
    }
}
