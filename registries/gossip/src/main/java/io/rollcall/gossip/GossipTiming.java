package io.rollcall.gossip;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;

/**
 * The intervals and timeouts of the gossip protocol. The predefined profiles use memberlist's defaults.
 *
 * @param probeInterval the interval between probes
 * @param probeTimeout how long to wait for an ack before indirect probes start
 * @param suspicionMultiplier the multiplier for the suspicion timeout. A suspected member has at least
 *     {@code suspicionMultiplier * log10(members)} probe intervals to show that it is alive
 * @param gossipInterval the interval between gossip rounds
 * @param fanout the number of members that receive updates in each gossip round
 * @param exchangeInterval the interval between full state exchanges in a cluster of up to 32 members
 * @param indirectProbes the number of members that are asked to probe indirectly
 * @param retransmissions the retransmit multiplier. An update is sent about {@code retransmissions * log10(members)}
 *     times
 * @param gossipToDead how long a member still receives updates after it was declared dead. If the member is actually
 *     alive, it can then correct the mistake
 * @param lifeguard whether to enable the Lifeguard extensions, which prevent a slow member from declaring healthy
 *     members dead
 */
record GossipTiming(
        Duration probeInterval,
        Duration probeTimeout,
        int suspicionMultiplier,
        Duration gossipInterval,
        int fanout,
        Duration exchangeInterval,
        int indirectProbes,
        int retransmissions,
        Duration gossipToDead,
        boolean lifeguard) {
    static final GossipTiming LAN = new GossipTiming(
            ofSeconds(1), ofMillis(500), 4, ofMillis(200), 3, ofSeconds(30), 3, 4, ofSeconds(30), true);
    static final GossipTiming WAN =
            new GossipTiming(ofSeconds(5), ofSeconds(3), 6, ofMillis(500), 4, ofSeconds(60), 3, 4, ofSeconds(60), true);
    static final GossipTiming LOCAL = new GossipTiming(
            ofSeconds(1), ofMillis(200), 3, ofMillis(100), 3, ofSeconds(15), 1, 2, ofSeconds(15), true);

    private static final int MAX_SUSPICION_MULTIPLIER = 6;
    private static final int SMALL_CLUSTER_SIZE = 32;

    /** Returns the minimum suspicion timeout for the given cluster size. */
    Duration minSuspicion(int members) {
        return multiply(probeInterval, suspicionMultiplier * Math.max(1, Math.log10(members)));
    }

    /** Returns the maximum suspicion timeout, which applies until another member confirms the suspicion. */
    Duration maxSuspicion(int members) {
        return minSuspicion(members).multipliedBy(lifeguard ? MAX_SUSPICION_MULTIPLIER : 1);
    }

    /** Returns how many times an update is sent for the given cluster size. */
    int transmissions(int members) {
        return retransmissions * (int) Math.ceil(Math.log10(members + 1));
    }

    /**
     * Returns the state exchange interval. The interval grows with the cluster size, because each exchange transfers
     * the whole member list.
     */
    Duration exchangeInterval(int members) {
        int factor = members <= SMALL_CLUSTER_SIZE ? 1 : (int) Math.ceil(Math.log(members) / Math.log(2) - 5) + 1;
        return exchangeInterval.multipliedBy(factor);
    }

    static Duration multiply(Duration duration, double factor) {
        return Duration.ofNanos((long) (duration.toNanos() * factor));
    }
}
