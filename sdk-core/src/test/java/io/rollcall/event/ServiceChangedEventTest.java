package io.rollcall.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceChangedEventTest {

    @Test
    void addedRemovedAndChangedAreDistinguished() {
        ServiceChangedEvent change = ServiceChangedEvent.between(
                snapshot(instance("stays", 1), instance("moves", 2), instance("goes", 3)),
                snapshot(instance("stays", 1), instance("moves", 20), instance("comes", 4)));

        assertThat(change.added()).containsExactly(instance("comes", 4));
        assertThat(change.removed()).containsExactly(instance("goes", 3));
        assertThat(change.changed()).containsExactly(instance("moves", 20));
        assertThat(change.isEmpty()).isFalse();
        assertThat(change.service()).isEqualTo("users");
    }

    @Test
    void detectsMetadataChange() {
        ServiceInstance zonedInstance =
                instance("a", 1).toBuilder().zone("eu-1b").build();

        assertThat(ServiceChangedEvent.between(snapshot(instance("a", 1)), snapshot(zonedInstance))
                        .changed())
                .containsExactly(zonedInstance);
    }

    @Test
    void detectsNoChangeForSameInstances() {
        assertThat(ServiceChangedEvent.between(snapshot(instance("a", 1)), snapshot(instance("a", 1)))
                        .isEmpty())
                .isTrue();
    }

    private static ServiceSnapshot snapshot(ServiceInstance... instances) {
        return ServiceSnapshot.of("users", List.of(instances));
    }

    private static ServiceInstance instance(String id, int port) {
        return ServiceInstance.named("users").id(id).host("10.0.0.1").port(port).build();
    }
}
