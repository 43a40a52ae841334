package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import org.junit.jupiter.api.Test;

class InstanceViewTest {
    @Test
    void masksPasswordExceptInJson() {
        try (Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1?user.password=marker")) {
            ServiceSnapshot snapshot = rollcall.service("users").snapshot();
            ServiceInstance instance = snapshot.instances().get(0);

            assertThat(InstanceView.table(snapshot).toString()).contains("user.password=******");
            assertThat(InstanceView.formatLine(instance)).contains("user.password=******");
            assertThat(InstanceView.of(instance).metadata()).containsEntry("user.password", "marker");
        }
    }
}
