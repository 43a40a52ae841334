package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Alive;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the state of a member.
 *
 * @param aliveMessage the member's latest alive message. The message has the highest incarnation number (the version of
 *     the member's state) seen so far
 * @param statusChangeNanos the time of the last status change, in nanoseconds
 * @param suspicion the current suspicion, or null if the member is not suspected
 */
record Member(
        Alive aliveMessage,
        Status status,
        long statusChangeNanos,
        @Nullable Suspicion suspicion) {

    static Member alive(Alive aliveMessage, long now) {
        return new Member(aliveMessage, Status.ALIVE, now, null);
    }

    String name() {
        return aliveMessage.node();
    }

    long incarnation() {
        return aliveMessage.incarnation();
    }

    InetSocketAddress address() {
        return aliveMessage.address();
    }

    boolean isLive() {
        return status.isLive();
    }
}
