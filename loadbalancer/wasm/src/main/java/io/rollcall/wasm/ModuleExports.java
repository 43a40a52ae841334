package io.rollcall.wasm;

import java.util.Map;

/**
 * The indices of the module functions that the host calls.
 *
 * @param version the index of {@code rc_abi_version}
 * @param update the index of {@code rc_update}
 * @param ready the index of {@code rc_ready}, or {@link #NONE}
 * @param filter the index of {@code rc_filter}, or {@link #NONE}
 * @param pick the index of {@code rc_pick}, or {@link #NONE}
 * @param metadata the index of each {@code rc_metadata_} function by metadata key, in column order
 */
record ModuleExports(int version, int update, int ready, int filter, int pick, Map<String, Integer> metadata) {
    static final int NONE = -1;

    boolean hasFilter() {
        return filter != NONE;
    }

    boolean hasPick() {
        return pick != NONE;
    }
}
