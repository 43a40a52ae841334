package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.RegisteredInstance;

/**
 * An entry in Eureka's full list or delta list.
 *
 * @param action the most recent change to the instance
 */
record Listed(RegisteredInstance instance, Action action) {

    /** Eureka's action types. */
    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    static Listed added(RegisteredInstance instance) {
        return new Listed(instance, Action.ADDED);
    }
}
