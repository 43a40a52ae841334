package io.rollcall.internal.lease;

import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to the registry.
 *
 * @param request the request
 * @param lease the granted lease; null if none was granted or the request failed
 * @param failure null if the request succeeded
 * @param sentAt when it was sent, monotonic nanoseconds
 */
record LeaseResult(
        LeaseRequest request,
        @Nullable Lease lease,
        @Nullable RegistryException failure,
        long sentAt) {

    /** Returns whether the registry rejected the request because of a newer process. */
    boolean isConflict() {
        return failure != null && failure.kind() == RegistryException.Kind.CONFLICT;
    }
}
