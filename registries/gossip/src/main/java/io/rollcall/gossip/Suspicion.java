package io.rollcall.gossip;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * The timeout after which a suspected member is declared dead, as defined by the Lifeguard extensions. The timeout
 * shrinks each time another member confirms the suspicion. This class is not thread-safe.
 */
final class Suspicion {
    private final Set<String> accusers = new HashSet<>();
    private final int awaited;
    private final Duration least;
    private final Duration most;

    /**
     * Starts a suspicion.
     *
     * @param members the cluster size, including the suspect and this member
     */
    Suspicion(String accuser, GossipTiming timing, int members) {
        accusers.add(accuser);
        int others = timing.suspicion() - 2;
        this.awaited = members - 2 < others ? 0 : others;
        this.least = timing.minSuspicion(members);
        this.most = timing.maxSuspicion(members);
    }

    /** Records a confirmation by another member. Returns true if the confirmation is new and should be gossiped. */
    boolean confirm(String accuser) {
        return accusers.size() <= awaited && accusers.add(accuser);
    }

    /** Returns the current timeout, measured from the start of the suspicion. */
    Duration length() {
        if (awaited == 0) {
            return least;
        }
        double share = Math.log(accusers.size()) / Math.log(awaited + 1);
        return most.minus(GossipTiming.times(most.minus(least), share));
    }
}
