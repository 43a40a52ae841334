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
    private final int expectedConfirmations;
    private final Duration minTimeout;
    private final Duration maxTimeout;

    /**
     * Starts a suspicion.
     *
     * @param members the cluster size, including the suspect and this member
     */
    Suspicion(String accuser, GossipTiming timing, int members) {
        accusers.add(accuser);
        int confirmations = timing.suspicionMultiplier() - 2;
        this.expectedConfirmations = members - 2 < confirmations ? 0 : confirmations;
        this.minTimeout = timing.minSuspicion(members);
        this.maxTimeout = timing.maxSuspicion(members);
    }

    /** Records a confirmation by another member. Returns true if the confirmation is new and should be gossiped. */
    boolean confirm(String accuser) {
        return accusers.size() <= expectedConfirmations && accusers.add(accuser);
    }

    /** Returns the current timeout, measured from the start of the suspicion. */
    Duration timeout() {
        if (expectedConfirmations == 0) {
            return minTimeout;
        }
        double fraction = Math.log(accusers.size()) / Math.log(expectedConfirmations + 1);
        return maxTimeout.minus(GossipTiming.multiply(maxTimeout.minus(minTimeout), fraction));
    }
}
