package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServiceTagTest {
    @Test
    void tagsFirstCallWithItsServiceIfConcurrentCallAddsThatName() {
        Set<String> names = new HashSet<>() {
            @Override
            public boolean add(String name) {
                super.add(name); // Another thread's first call comes just before this one.
                return super.add(name);
            }
        };

        assertThat(RollcallMetrics.assignServiceTag("users", names)).isEqualTo("users");
    }
}
