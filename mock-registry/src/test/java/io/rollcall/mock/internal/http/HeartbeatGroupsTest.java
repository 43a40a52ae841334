package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.internal.http.HeartbeatGroups.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatGroupsTest {
    private final HeartbeatGroups groups = new HeartbeatGroups();

    @Test
    void evictsLeastRecentlyUsedGroupsEvenIfEmpty() {
        List<Member> members = List.of(new Member("orders", "o-1", 1));
        groups.put("used", members);
        groups.put("unused", members);
        for (int i = 0; i < 150_000; i++) {
            groups.put("empty-" + i, List.of());
            assertThat(groups.get("used")).isEqualTo(members);
        }

        assertThat(groups.get("unused")).isNull();
        assertThat(groups.get("empty-0")).isNull();
    }
}
