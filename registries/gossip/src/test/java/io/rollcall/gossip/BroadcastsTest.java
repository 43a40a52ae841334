package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BroadcastsTest {
    private final Broadcasts broadcasts = new Broadcasts();

    @Test
    void evictsOldestUpdateWhenQueueIsFull() {
        for (int i = 0; i <= Membership.MAX_MEMBERS; i++) {
            broadcasts.add("m" + i, new byte[0]);
        }

        assertThat(broadcasts.contains("m0")).isFalse();
        assertThat(broadcasts.contains("m1")).isTrue();
        assertThat(broadcasts.contains("m" + Membership.MAX_MEMBERS)).isTrue();
    }
}
