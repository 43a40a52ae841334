package io.rollcall.gossip;

/**
 * This member's health score, as defined by the Lifeguard extensions to SWIM. A score of 0 means healthy. The score
 * rises when this member misses acks or is suspected by other members. A member with a high score may be slow itself,
 * so it waits longer before it suspects another member. This class is not thread-safe.
 */
final class Awareness {
    private static final int WORST = 7;

    private final int worst;
    private int score;

    Awareness(GossipTiming timing) {
        this.worst = timing.lifeguard() ? WORST : 0;
    }

    int score() {
        return score;
    }

    void improve() {
        score = Math.max(0, score - 1);
    }

    void worsen(int by) {
        score = Math.min(worst, score + by);
    }
}
