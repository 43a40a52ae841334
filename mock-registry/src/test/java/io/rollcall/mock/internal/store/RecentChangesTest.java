package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecentChangesTest {
    private static final int EACH = 100;

    private final AtomicInteger all = new AtomicInteger();

    @Test
    @Tag("F38")
    void allServicesShareTheRoom() {
        List<RecentChanges> services = new ArrayList<>();
        for (long room = RecentChanges.MAX_TOTAL; room >= 0; room -= EACH) {
            services.add(changed());
        }

        assertThat(services.get(0).since(0)).hasSize(EACH);
        assertThat(services.get(services.size() - 1).since(0)).isNull();
        assertThat(all.get()).isLessThanOrEqualTo((int) RecentChanges.MAX_TOTAL);

        services.get(0).forget();
        assertThat(services.get(0).since(0)).isNull();
        assertThat(changed().since(0)).hasSize(EACH);
    }

    private RecentChanges changed() {
        RecentChanges service = new RecentChanges(all, 0);
        for (int i = 0; i < EACH; i++) {
            service.add("o-" + i);
        }
        service.publish(1);
        return service;
    }
}
