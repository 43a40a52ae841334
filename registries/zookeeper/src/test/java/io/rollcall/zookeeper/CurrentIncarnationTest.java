package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

class CurrentIncarnationTest {
    private static final Stat MISSING = new Stat();

    private static Stat rootCreatedAt(long zxid) {
        Stat root = new Stat();
        root.setCzxid(zxid);
        root.setCtime(1);
        return root;
    }

    @Test
    void ignoresStaleResponse() {
        CurrentIncarnation incarnation = new CurrentIncarnation();
        String initialId = incarnation.recordResponse(1, rootCreatedAt(7));
        String newId = incarnation.recordResponse(3, rootCreatedAt(2));

        assertThat(newId).isNotEqualTo(initialId);
        assertThat(incarnation.recordResponse(2, rootCreatedAt(7))).isEqualTo(newId);
        assertThat(incarnation.recordResponse(2, MISSING)).isEqualTo(newId);
    }

    @Test
    void dataLossStartsNewIncarnation() {
        CurrentIncarnation incarnation = new CurrentIncarnation();
        String initialId = incarnation.recordResponse(1, rootCreatedAt(7));

        String idAfterLoss = incarnation.recordResponse(2, MISSING);

        assertThat(idAfterLoss).isNotEqualTo(initialId);
        assertThat(incarnation.recordResponse(3, MISSING)).isEqualTo(idAfterLoss);
        assertThat(incarnation.recordResponse(4, rootCreatedAt(2))).isEqualTo(idAfterLoss);
        assertThat(incarnation.recordResponse(5, MISSING)).isNotIn(initialId, idAfterLoss);
    }
}
