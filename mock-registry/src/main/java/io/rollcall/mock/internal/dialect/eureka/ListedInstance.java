package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.RegisteredInstance;

/**
 * An entry in Eureka's full list or delta list.
 *
 * @param action the most recent change to the instance
 */
record ListedInstance(RegisteredInstance instance, Action action) {

    /** Eureka's action types. */
    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    static ListedInstance ofAdded(RegisteredInstance instance) {
        return new ListedInstance(instance, Action.ADDED);
    }
}
