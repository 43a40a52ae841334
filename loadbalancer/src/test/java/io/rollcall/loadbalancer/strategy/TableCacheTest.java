package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TableCacheTest {
    private final TableCache tables = new TableCache();
    private final AtomicInteger buildCount = new AtomicInteger();

    private Integer table(Object options, String ids, double... weights) {
        return tables.get(Integer.class, options, ids.split(","), weights, buildCount::incrementAndGet);
    }

    @Test
    void isBuiltOnceForTheSameMembers() {
        assertThat(table("o", "a,b", 1, 1)).isEqualTo(table("o", "a,b", 1, 1));
        assertThat(buildCount).hasValue(1);
    }

    @Test
    void isRebuiltForOtherMembersWeightsAndOptions() {
        table("o", "a,b", 1, 1);
        table("o", "a,c", 1, 1);
        table("o", "a,c", 1, 2);
        table("p", "a,c", 1, 2);

        assertThat(buildCount).hasValue(4);
    }

    @Test
    void keepsOnlyCurrentAndPreviousTable() {
        Integer firstTable = table("o", "a,b", 1, 1);
        table("o", "a", 1);
        assertThat(table("o", "a,b", 1, 1)).isEqualTo(firstTable);
        assertThat(buildCount).hasValue(2);

        table("o", "b", 1);
        table("o", "a", 1);
        assertThat(buildCount).hasValue(4);
    }
}
