package io.rollcall.gossip;

import java.util.List;

/** The status of a member. The order of the constants matches memberlist's numeric values. */
enum Status {
    ALIVE,
    /**
     * The member did not respond to a probe. The member becomes {@link #DEAD} unless it announces in time that it is
     * alive.
     */
    SUSPECT,
    DEAD,
    /** The member left gracefully. */
    LEFT;

    /** The statuses, indexed by their number in the protocol. */
    static final List<Status> BY_NUMBER = List.of(values());

    boolean isLive() {
        return this == ALIVE || this == SUSPECT;
    }
}
