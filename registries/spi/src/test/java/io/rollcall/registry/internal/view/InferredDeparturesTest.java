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
import org.junit.jupiter.api.Test;

class InferredDeparturesTest {
    private final ServiceInstance firstInstance = instance("one").build();
    private final ServiceInstance secondInstance = instance("other").build();
    private final ServiceInstance drainingInstance =
            instance("drained").status(InstanceStatus.DRAINING).build();
    private final ServiceView initialView = ServiceView.builder("orders")
            .incarnation("first")
            .instances(List.of(firstInstance, secondInstance, drainingInstance))
            .build();

    private final InferredDepartures departures = new InferredDepartures(/* seesDrains= */ true);

    private Map<String, Departure> inferDepartures(
            @Nullable ServiceView previousView, String incarnation, ServiceInstance... instances) {
        ServiceView view = ServiceView.builder("orders")
                .incarnation(incarnation)
                .instances(List.of(instances))
                .build();
        return departures.complete(view, previousView).departures();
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
        assertThat(inferDepartures(initialView, "first", firstInstance))
                .containsOnly(Map.entry("other", Departure.EXPIRED), Map.entry("drained", Departure.DRAINED));
    }

    @Test
    void infersNoExpiryForInstanceOfAnotherClient() {
        inferDepartures(
                null, "first", firstInstance, instance("foreign").generation(0).build());

        assertThat(inferDepartures(null, "first", firstInstance)).containsOnly(Map.entry("foreign", Departure.UNKNOWN));
    }

    @Test
    void infersExpiryForAnyInstanceThatWasOverdue() {
        ServiceView overdueView = initialView.toBuilder()
                .instances(
                        List.of(firstInstance, instance("foreign").generation(0).build()))
                .suspects(Set.of("foreign"))
                .build();

        assertThat(inferDepartures(overdueView, "first", firstInstance))
                .containsOnly(Map.entry("foreign", Departure.EXPIRED));
    }

    @Test
    void infersNoExpiryIfAllInstancesDisappear() {
        assertThat(inferDepartures(initialView, "first")).containsOnlyKeys("drained");
        assertThat(inferDepartures(initialView, "second")).isEmpty();
    }

    @Test
    void newWatchReportsDeparturesSincePreviousWatch() {
        inferDepartures(null, "first", firstInstance, secondInstance);

        assertThat(inferDepartures(null, "first", firstInstance)).containsOnly(Map.entry("other", Departure.EXPIRED));
    }
}
