package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which calls and which peers a health score takes into account. The outlier is instance 0. */
class ScoreSafeguardsTest {
    private SimulatedService service = new SimulatedService(3, "round-robin");

    @ParameterizedTest
    @CsvSource({"CLIENT_ERROR, 14, were rejected (4xx or overload)", "SERVER_ERROR, 3, failed"})
    void judgesInstanceAgainAfterAllInstancesHaveRecovered(Outcome badOutcome, int calls, String reason) {
        for (int round = 0; round < 100; round++) {
            List.of(0, 1, 2).forEach(instance -> service.call(instance, 1, 0.1, badOutcome));
        }
        for (int instance = 0; instance < 3; instance++) {
            service.call(instance, 40, 0.1, Outcome.SUCCESS);
        }
        service.call(1, 1_500, 0, Outcome.SUCCESS);

        service.call(0, calls, 0, badOutcome);

        assertThat(service.explanation()).contains(reason + ", against 0%");
    }

    @Test
    void doesNotCompareLatencyWithInstancesThatRejectAllCalls() {
        service = new SimulatedService(3, "least-request");
        service.sendTraffic(300, 20);
        service.call(0, 10, 0.2, Outcome.SUCCESS);
        assertThat(service.explanation()).contains("i0 gets", "were slow");

        List.of(1, 2).forEach(instance -> service.call(instance, 600, 0, Outcome.OVERLOADED));
        service.advanceTime(0.25);

        assertThat(service.explanation()).doesNotContain("i0 gets");
    }

    @Test
    void lowersShareOnlyOnceForOverload() {
        service.status = instance -> instance == 0 ? 429 : 200;
        service.sendTraffic(300, 5);

        assertThat(service.sendTraffic(300, 10).shareOf(0)).isBetween(0.015, 0.04);
    }

    @Test
    void reportsInstanceAsDegradedAfterThreeErrorsAndThenAsRecovered() {
        service.call(0, 2, 0, Outcome.GATEWAY_ERROR);
        assertThat(service.healthEvents).isEmpty();

        service.call(0, 1, 0, Outcome.GATEWAY_ERROR);
        service.call(0, 30, 0.1, Outcome.SUCCESS);

        assertThat(service.healthEvents)
                .extracting(InstanceHealthChangedEvent::reason)
                .containsExactly("3 of its last 3 calls failed, against 0% at the other instances", "recovered");
    }

    @ParameterizedTest
    @CsvSource({"SERVER_ERROR, true", "SERVER_ERROR, false", "CLIENT_ERROR, true", "CLIENT_ERROR, false"})
    void countsErrorsOnceIfTheyOverlap(Outcome outcome, boolean overlap) {
        service = createWarmService("least-request");

        if (overlap) {
            List<Selection> calls =
                    Stream.generate(() -> service.startCall(0)).limit(21).toList();
            calls.subList(0, 20).forEach(call -> call.complete(outcome));
        } else {
            service.call(0, 20, 0.001, outcome);
        }
        service.advanceTime(0.25);

        assertThat(service.explanation().contains("of its last")).isEqualTo(!overlap);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void countsSlowCallsOnceIfTheyOverlap(boolean overlap, boolean penalized) {
        service = createWarmService("least-request");

        if (overlap) {
            List<Selection> calls =
                    Stream.generate(() -> service.startCall(0)).limit(8).toList();
            service.advanceTime(1);
            for (Selection call : calls.subList(0, 7)) {
                service.advanceTime(0.02);
                call.succeeded();
            }
        } else {
            service.call(0, 7, 0.1, Outcome.SUCCESS);
        }
        service.advanceTime(0.25);

        assertThat(service.explanation().contains("were slow")).isEqualTo(penalized);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void ignoresSlowCallsOnlyIfLaterCallWasFast(boolean fastCallIsLater, boolean penalized) {
        service = createWarmService("least-request");

        for (int i = 0; i < 10; i++) {
            Selection slowCall = service.startCall(0);
            service.advanceTime(fastCallIsLater ? 0.98 : 0);
            if (fastCallIsLater) {
                service.call(0, 1, 0.02, Outcome.SUCCESS);
            }
            service.advanceTime(fastCallIsLater ? 0.01 : 1); // Of simultaneous responses, only one latency is sampled.
            slowCall.succeeded();
        }
        service.advanceTime(0.25);

        assertThat(service.explanation().contains("were slow")).isEqualTo(penalized);
    }

    @Test
    void restoresShareOfSlowInstanceIfTheOnlyOtherInstanceFails() {
        service = new SimulatedService(2, "least-request");
        service.sendTraffic(10, 10);
        service.serviceTime = instance -> instance == 0 ? 0.5 : 0.02;
        service.sendTraffic(10, 30);
        assertThat(service.explanation()).contains("were slow");

        service.status = instance -> instance == 1 ? 500 : 200;
        service.sendTraffic(10, 5);

        assertThat(service.explanation()).doesNotContain("were slow");
    }

    @Test
    void doesNotCompareWithDrainingInstance() {
        service.balancer.update(List.of(
                Fleet.instance("i0").build(),
                Fleet.instance("i1").status(InstanceStatus.DRAINING).build()));

        service.call(0, 20, 0, Outcome.TIMEOUT);

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void keepsHashKeysUntilInstanceIsEjected() {
        service = new SimulatedService(3, "ring-hash");
        List<String> owners = Balancers.owners(service.balancer, 200);

        service.call(0, 3, 0, Outcome.SERVER_ERROR);
        service.advanceTime(0.25);
        assertThat(Balancers.owners(service.balancer, 200)).isEqualTo(owners);

        service.call(0, 1, 0, Outcome.SERVER_ERROR);
        assertThat(Balancers.owners(service.balancer, 200)).doesNotContain("i0");

        service.advanceTime(76);
        assertThat(Balancers.owners(service.balancer, 200)).isEqualTo(owners);
    }

    @Test
    void remembersRejectionsLongerThanFailures() {
        service.call(0, 100, 0, Outcome.CLIENT_ERROR);

        service.advanceTime(400);
        assertThat(service.explanation()).contains("were rejected");

        service.advanceTime(400);
        assertThat(service.explanation()).doesNotContain("were rejected");
    }

    @Test
    void ejectsForClientOnlyOnceAndOnlyKnownInstances() {
        Selection callToRemovedInstance = service.startCall(2);
        service.balancer.update(Fleet.of(2));

        callToRemovedInstance.eject("its circuit breaker opened");
        service.startCall(0).eject("its circuit breaker opened");
        service.startCall(0).eject("its circuit breaker opened");

        assertThat(service.ejections).extracting(event -> event.instance().id()).containsExactly("i0");
    }

    @Test
    void keepsSmallShareOfHashKeysBeyondMaxEjected() {
        service = new SimulatedService(
                4, ServicePolicy.builder().strategy("rendezvous").outlierDetection(o -> o.maxEjected(0.25)));
        service.status = instance -> instance < 2 ? 500 : 200;
        service.sendTraffic(50, 10);

        assertThat(service.sendTraffic(50, 100).failedShare()).isCloseTo(0.01, within(0.01));
    }

    @Test
    void leavesMoreTrafficToSlightlySlowInstance() {
        service = new SimulatedService(3, "least-request");
        service.serviceTime = instance -> 0.1;
        service.sendTraffic(10, 10);
        service.advanceTime(1);

        service.call(0, 150, 0.315, Outcome.SUCCESS);
        service.call(1, 1, 0.1, Outcome.SUCCESS);
        service.advanceTime(0.25);

        assertThat(service.explanation()).contains("i0 gets 3% of its share");
    }

    @Test
    void doesNotPreferIdleInstanceWithErrorsToBusyInstances() {
        service = new SimulatedService(3, "least-request");
        for (int i = 0; i < 40; i++) {
            service.startCall(1 + i % 2);
        }

        service.call(0, 2, 0, Outcome.SERVER_ERROR);

        // The instance has 25% of its weight, which is 11% of the total weight.
        assertThat(Balancers.shares(service.balancer, 2_000).getOrDefault("i0", 0))
                .isLessThan(280);
    }

    @Test
    void doesNotCompareWithUnreachableInstance() {
        service = new SimulatedService(2, "round-robin");
        service.startCall(1).complete(Outcome.CONNECTION_REFUSED);
        service.balancer.update(Fleet.of(2));
        service.ejections.clear();

        for (int i = 0; i < 5; i++) {
            service.balancer.select(RequestContext.empty()).complete(Outcome.TIMEOUT);
        }

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void honorsMaxEjectedIfSeveralInstancesFailWithinOneTick() {
        service = new SimulatedService(150, ServicePolicy.builder().outlierDetection(o -> o.maxEjected(0.02)));

        for (int instance = 0; instance < 6; instance++) {
            service.call(instance, 2, 0, Outcome.TIMEOUT);
            service.call(149, 500, 0, Outcome.SUCCESS);
        }
        service.advanceTime(0.25);

        assertThat(service.ejections).hasSize(3);
    }

    private static SimulatedService createWarmService(String strategy) {
        SimulatedService service = new SimulatedService(3, strategy);
        service.sendTraffic(10, 10);
        service.advanceTime(1);
        return service;
    }
}
