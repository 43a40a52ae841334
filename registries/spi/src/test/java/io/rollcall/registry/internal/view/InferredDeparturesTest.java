package io.rollcall.registry.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InferredDeparturesTest {
    private final ServiceInstance one = instance("one").build();
    private final ServiceInstance other = instance("other").build();
    private final ServiceInstance drained =
            instance("drained").status(InstanceStatus.DRAINING).build();
    private final ServiceView before = ServiceView.builder("orders")
            .incarnation("first")
            .instances(List.of(one, other, drained))
            .build();

    private final InferredDepartures departures = new InferredDepartures(/* seesDrains= */ true);

    private Map<String, Departure> after(@Nullable ServiceView before, String incarnation, ServiceInstance... now) {
        ServiceView view = ServiceView.builder("orders")
                .incarnation(incarnation)
                .instances(List.of(now))
                .build();
        return departures.complete(view, before).departures();
    }

    private static ServiceInstance.Builder instance(String id) {
        return ServiceInstance.named("orders")
                .id(id)
                .host("10.0.0.1")
                .port(8080)
                .generation(1);
    }

    @Test
    void infersExpiryIfInstanceDidNotDrain() {
        assertThat(after(before, "first", one))
                .containsOnly(Map.entry("other", Departure.EXPIRED), Map.entry("drained", Departure.DRAINED));
    }

    @Test
    void infersNoExpiryForInstanceOfAnotherClient() {
        after(null, "first", one, instance("foreign").generation(0).build());

        assertThat(after(null, "first", one)).containsOnly(Map.entry("foreign", Departure.UNKNOWN));
    }

    @Test
    void infersExpiryForAnyInstanceThatWasOverdue() {
        ServiceView overdue = before.toBuilder()
                .instances(List.of(one, instance("foreign").generation(0).build()))
                .suspects(Set.of("foreign"))
                .build();

        assertThat(after(overdue, "first", one)).containsOnly(Map.entry("foreign", Departure.EXPIRED));
    }

    @Test
    @Tag("F12")
    void infersNoExpiryIfAllInstancesDisappear() {
        assertThat(after(before, "first")).containsOnlyKeys("drained");
        assertThat(after(before, "second")).isEmpty();
    }

    @Test
    void newWatchReportsDeparturesSincePreviousWatch() {
        after(null, "first", one, other);

        assertThat(after(null, "first", one)).containsOnly(Map.entry("other", Departure.EXPIRED));
    }
}
