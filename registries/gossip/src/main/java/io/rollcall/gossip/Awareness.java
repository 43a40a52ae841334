package io.rollcall.gossip;

/**
 * This member's health score, as defined by the Lifeguard extensions to SWIM. A score of 0 means healthy. The score
 * rises when this member misses acks or is suspected by other members. A member with a high score may be slow itself,
 * so it waits longer before it suspects another member. This class is not thread-safe.
 */
final class Awareness {
    private static final int MAX_SCORE = 7;

    private final int maxScore;
    private int score;

    Awareness(GossipTiming timing) {
        this.maxScore = timing.lifeguard() ? MAX_SCORE : 0;
    }

    int score() {
        return score;
    }

    void improve() {
        score = Math.max(0, score - 1);
    }

    void worsen(int amount) {
        score = Math.min(maxScore, score + amount);
    }
}
