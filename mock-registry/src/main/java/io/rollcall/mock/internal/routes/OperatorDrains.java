package io.rollcall.mock.internal.routes;

import io.rollcall.mock.internal.store.DrainedInstances;
import java.util.Set;

/** Drains instances for the web UI, including those that a test has added. */
public interface OperatorDrains {
    /** Returns false if the instance is not registered, or belongs to another registry. */
    boolean setDraining(String service, String id, boolean draining);

    Set<DrainedInstances.Instance> all();
}
