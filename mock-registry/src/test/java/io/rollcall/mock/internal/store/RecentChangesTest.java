package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecentChangesTest {
    private static final int CHANGES_PER_SERVICE = 100;

    private final AtomicInteger totalCount = new AtomicInteger();

    @Test
    void sharesLimitAcrossServices() {
        List<RecentChanges> services = new ArrayList<>();
        for (long capacity = RecentChanges.MAX_TOTAL; capacity >= 0; capacity -= CHANGES_PER_SERVICE) {
            services.add(newChangeLog());
        }

        assertThat(services.get(0).changedIdsSince(0)).hasSize(CHANGES_PER_SERVICE);
        assertThat(services.get(services.size() - 1).changedIdsSince(0)).isNull();
        assertThat(totalCount.get()).isLessThanOrEqualTo((int) RecentChanges.MAX_TOTAL);

        services.get(0).clear();
        assertThat(services.get(0).changedIdsSince(0)).isNull();
        assertThat(newChangeLog().changedIdsSince(0)).hasSize(CHANGES_PER_SERVICE);
    }

    private RecentChanges newChangeLog() {
        RecentChanges service = new RecentChanges(totalCount, 0);
        for (int i = 0; i < CHANGES_PER_SERVICE; i++) {
            service.add("o-" + i);
        }
        service.publish(1);
        return service;
    }
}
