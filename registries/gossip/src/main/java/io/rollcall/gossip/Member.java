package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Alive;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the state of a member.
 *
 * @param said the member's latest alive message. The message has the highest incarnation number (the version of the
 *     member's state) seen so far
 * @param since the time of the last status change, in nanoseconds
 * @param suspicion the current suspicion, or null if the member is not suspected
 */
record Member(
        Alive said, Status status, long since, @Nullable Suspicion suspicion) {

    static Member alive(Alive said, long now) {
        return new Member(said, Status.ALIVE, now, null);
    }

    String name() {
        return said.node();
    }

    long incarnation() {
        return said.incarnation();
    }

    InetSocketAddress address() {
        return said.address();
    }

    boolean isHere() {
        return status.isHere();
    }
}
