package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CurrentIncarnationTest {
    private static final Stat MISSING = new Stat();

    private static Stat made(long transaction) {
        Stat root = new Stat();
        root.setCzxid(transaction);
        root.setCtime(1);
        return root;
    }

    @Test
    @Tag("F14")
    void ignoresStaleResponse() {
        CurrentIncarnation current = new CurrentIncarnation();
        String before = current.after(1, made(7));
        String now = current.after(3, made(2));

        assertThat(now).isNotEqualTo(before);
        assertThat(current.after(2, made(7))).isEqualTo(now);
        assertThat(current.after(2, MISSING)).isEqualTo(now);
    }

    @Test
    @Tag("F12")
    void dataLossStartsNewIncarnation() {
        CurrentIncarnation current = new CurrentIncarnation();
        String before = current.after(1, made(7));

        String lost = current.after(2, MISSING);

        assertThat(lost).isNotEqualTo(before);
        assertThat(current.after(3, MISSING)).isEqualTo(lost);
        assertThat(current.after(4, made(2))).isEqualTo(lost);
        assertThat(current.after(5, MISSING)).isNotIn(before, lost);
    }
}
