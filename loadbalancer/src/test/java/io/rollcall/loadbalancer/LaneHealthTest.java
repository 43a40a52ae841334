package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the instances of a lane are compared only with each other. */
class LaneHealthTest {
    private static final RequestContext LANE_REQUEST = RequestContext.of("x-lane", "pr-1");
    private static final ServiceInstance FIRST_PREVIEW =
            Fleet.instance("i8").metadata("lane", "pr-1").build();
    private static final ServiceInstance SECOND_PREVIEW =
            Fleet.instance("i9").metadata("lane", "pr-1").build();

    private final SimulatedService service =
            new SimulatedService(0, ServicePolicy.builder().laneHeader("x-lane"));

    @ParameterizedTest(name = "{0} shared instances")
    @ValueSource(ints = {0, 3})
    void ejectsFailingInstanceIfItsLaneHasAnother(int sharedInstances) {
        register(sharedInstances, FIRST_PREVIEW, SECOND_PREVIEW);

        service.call(8, 10, 0.01, Outcome.SERVER_ERROR);

        assertThat(service.ejections).extracting(event -> event.instance().id()).containsExactly("i8");
        assertThat(service.balancer.choose(LANE_REQUEST)).isEqualTo(SECOND_PREVIEW);
    }

    @Test
    void keepsCallsInLaneIfAllItsInstancesFail() {
        register(3, FIRST_PREVIEW, SECOND_PREVIEW);

        for (int i = 0; i < 500; i++) {
            Selection call = service.balancer.select(LANE_REQUEST);
            assertThat(call.lane()).isEqualTo("pr-1");
            service.call(0, 1, 0.02, Outcome.SUCCESS);
            call.complete(Outcome.TIMEOUT);
        }
    }

    @Test
    void restoresEjectedInstanceIfItBecomesLastOfLane() {
        register(3, FIRST_PREVIEW, SECOND_PREVIEW);
        service.call(8, 10, 0.01, Outcome.SERVER_ERROR);

        register(3, FIRST_PREVIEW);
        service.balancer.tick();

        assertThat(service.balancer.choose(LANE_REQUEST)).isEqualTo(FIRST_PREVIEW);
    }

    @Test
    void doesNotLetClientEjectLastInstanceOfLane() {
        register(3, FIRST_PREVIEW, SECOND_PREVIEW);

        service.startCall(8).eject("its circuit breaker opened");
        service.startCall(9).eject("its circuit breaker opened");

        assertThat(service.balancer.choose(LANE_REQUEST)).isEqualTo(SECOND_PREVIEW);
    }

    @Test
    void doesNotCompareSharedInstanceWithBusyHealthyPreview() {
        register(1, FIRST_PREVIEW);

        for (int i = 0; i < 100; i++) {
            service.call(8, 5, 0.001, Outcome.SUCCESS);
            service.call(0, 1, 0.1, Outcome.SERVER_ERROR);
        }

        assertThat(service.ejections).isEmpty();
        assertThat(service.healthEvents).isEmpty();
    }

    @Test
    void startsNewInstanceOfBusyLaneSlowly() {
        register(3, FIRST_PREVIEW);
        service.call(8, 500, 0.01, Outcome.SUCCESS);

        register(3, FIRST_PREVIEW, SECOND_PREVIEW);

        assertThat(service.balancer.explain(LANE_REQUEST).toString()).containsPattern("i9 gets .* in slow start");
    }

    @Test
    void restoresShareOfOverloadedPreviewThatBecomesShared() {
        register(3, FIRST_PREVIEW, SECOND_PREVIEW);
        service.call(9, 50, 0.01, Outcome.SUCCESS);
        service.call(8, 50, 0.01, Outcome.OVERLOADED);

        register(3, Fleet.instance("i8").build());
        service.sendTraffic(50, 120);

        assertThat(service.explanation()).doesNotContain("of its share");
    }

    private void register(int sharedInstances, ServiceInstance... previews) {
        service.balancer.update(Stream.concat(Fleet.of(sharedInstances).stream(), Stream.of(previews))
                .toList());
    }
}
