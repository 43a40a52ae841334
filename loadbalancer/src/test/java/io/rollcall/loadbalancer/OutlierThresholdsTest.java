package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the thresholds of outlier detection. The outlier is instance 0. */
class OutlierThresholdsTest {
    private SimulatedService service = new SimulatedService(3, "least-request");

    @ParameterizedTest
    @CsvSource({"0.005, 0.28, 0.36", "0.02, 0.03, 0.2", "0.15, 0, 0.15"})
    void lowersShareFromAboutTwoPercentFailures(double failureRate, double minShare, double maxShare) {
        service.status = instance -> instance == 0 && service.random.nextDouble() < failureRate ? 500 : 200;

        assertThat(service.sendTraffic(20, 300).shareOf(0)).isBetween(minShare, maxShare);
    }

    /** The routing guide makes these two claims. */
    @ParameterizedTest
    @CsvSource({"50, 0.2, 0, 0.02", "200, 0.2, 0, 0.01", "50, 0.05, 0.06, 0.11", "200, 0.05, 0.06, 0.11"})
    @Tag("extended")
    void canaryLosesItsShareOnlyIfManyCallsFail(
            int callsPerSecond, double failureRate, double minShare, double maxShare) {
        Route split = Route.split().add(90, Subset.version("1.x")).add(10, Subset.version("2.x"));
        service = new SimulatedService(3, ServicePolicy.builder().route(split));
        service.balancer.update(List.of(
                Fleet.instance("i0").version("2.0.0").build(),
                Fleet.instance("i1").version("1.4.0").build(),
                Fleet.instance("i2").version("1.4.0").build()));
        service.status = instance -> instance == 0 && service.random.nextDouble() < failureRate ? 500 : 200;

        assertThat(service.sendTraffic(callsPerSecond, 300).shareOf(0)).isBetween(minShare, maxShare);
    }

    @ParameterizedTest(name = "{1} ms instead of {0} ms")
    @CsvSource({"100, 305, false", "100, 315, true", "1, 12, false", "1, 14, true"})
    void countsResponseAsSlowAboveThreeTimesUsualLatencyPlusTenMilliseconds(
            int baselineMillis, int millis, boolean slow) {
        service.serviceTime = instance -> baselineMillis / 1000.0;
        service.sendTraffic(10, 10);
        service.advanceTime(1);

        service.call(0, 20, millis / 1000.0, Outcome.SUCCESS);
        service.advanceTime(0.25);

        assertThat(service.explanation().contains("were slow")).isEqualTo(slow);
    }

    @ParameterizedTest
    @CsvSource({"3.8, 0.012, 0.035", "50, 0.001, 0.012"})
    void lowersShareOfSlowInstanceWithItsLatencyButNeverEjects(double factor, double minShare, double maxShare) {
        service.sendTraffic(5, 20);
        service.serviceTime = instance -> instance == 0 ? 0.02 * factor : 0.02;
        service.sendTraffic(5, 300);

        assertThat(service.sendTraffic(5, 1_500).shareOf(0)).isBetween(minShare / 2, maxShare);
        assertThat(service.ejections).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 404, 409, 422})
    void lowersShareAfterAboutTwelveRejectionsAndRestoresItAfterOneSuccess(int status) {
        service = new SimulatedService(3, "round-robin");

        service.call(0, 9, 0, Outcome.ofStatus(status));
        assertThat(relativeShare()).isCloseTo(1, within(0.01));

        service.call(0, 4, 0, Outcome.ofStatus(status));
        assertThat(relativeShare()).isLessThan(0.6);

        service.call(0, 100, 0, Outcome.ofStatus(status));
        assertThat(relativeShare()).isBetween(0.005, 0.015);
        assertThat(service.ejections).isEmpty();

        service.call(0, 1, 0, Outcome.SUCCESS);
        assertThat(relativeShare()).isCloseTo(1, within(0.01));
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 429})
    void avoidsInstancesThatRejectEverythingAtLowRates(int status) {
        service = new SimulatedService(20, "least-request");
        service.serviceTime = instance -> 1;
        service.sendTraffic(30, 20);

        service.status = instance -> instance < 8 ? status : 200;

        assertThat(service.sendTraffic(30, 100).failedShare()).isLessThan(0.1);
        assertThat(service.ejections).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 429})
    void keepsSharesIfAllInstancesRejectEverything(int status) {
        service.status = instance -> status;

        assertThat(service.sendTraffic(3, 600).shareOf(0)).isBetween(0.28, 0.38);
        assertThat(service.healthEvents).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, 12, 24", "20, 12, 24", "0.5, 35, 75.25"})
    void ejectsForLongerIfCallerMakesFewCalls(double callsPerSecond, double minSeconds, double maxSeconds) {
        service = new SimulatedService(3, "round-robin");
        service.sendTraffic(callsPerSecond, 30);
        service.advanceTime(0.1);

        service.call(0, 2, 0, Outcome.TIMEOUT);
        service.sendTraffic(callsPerSecond, 80);

        assertThat(service.ejectedSeconds).hasSize(1);
        assertThat(service.ejectedSeconds.get(0)).isBetween(minSeconds, maxSeconds);
    }

    @Test
    void reportsExpectedDurationOfEjection() {
        service.sendTraffic(100, 30);
        service.advanceTime(0.1);

        service.call(0, 2, 0, Outcome.TIMEOUT);
        service.sendTraffic(100, 30);

        assertThat(service.ejections.get(0).duration().toMillis() / 1000.0)
                .isCloseTo(service.ejectedSeconds.get(0), within(0.5));
    }

    @ParameterizedTest
    @CsvSource({"75, 30", "5, 5"})
    void limitsEjectionByClientToThirtySecondsAndMaxEjection(int maxEjection, double seconds) {
        service = new SimulatedService(
                3, ServicePolicy.builder().outlierDetection(o -> o.maxEjection(Duration.ofSeconds(maxEjection))));

        service.startCall(0).eject("its circuit breaker opened");
        assertThat(relativeShare()).isZero();
        service.advanceTime(80);

        assertThat(service.ejectedSeconds).containsExactly(seconds);
    }

    @Test
    void ignoresEjectionByClientIfNoOtherInstanceIsReachable() {
        service = new SimulatedService(2, "least-request");
        service.startCall(1).complete(Outcome.CONNECTION_REFUSED);

        service.startCall(0).eject("its circuit breaker opened");

        assertThat(service.ejections).extracting(event -> event.instance().id()).containsExactly("i1");
    }

    @ParameterizedTest
    @CsvSource({"20, 0.1, 2", "20, 0.25, 5", "200, 0.02, 4", "20, 0.01, 1"})
    void ejectsAtMostMaxEjectedOfLargeFleet(int instances, double maxEjected, int expectedEjections) {
        service = new SimulatedService(
                instances, ServicePolicy.builder().outlierDetection(o -> o.maxEjected(maxEjected)));
        service.sendTraffic(100, 1);

        for (int instance = 0; instance < 8; instance++) {
            for (int i = 0; i < 6 && service.ejections.size() <= instance; i++) {
                service.call(instance, 1, 0, Outcome.SERVER_ERROR);
                service.call(instances - 1, 100, 0, Outcome.SUCCESS);
                service.advanceTime(0.25);
            }
        }

        assertThat(service.ejections).hasSize(expectedEjections);
        assertThat(service.ejectedSeconds).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"25, false", "35, true"})
    void judgesNewInstanceOnceItWasFastForThirtySeconds(int fastSeconds, boolean judged) {
        service.balancer.update(Fleet.of(3).subList(1, 3));
        service.sendTraffic(50, 10);
        service.balancer.update(Fleet.of(3));
        service.sendTraffic(50, fastSeconds);

        service.serviceTime = instance -> instance == 0 ? 0.5 : 0.02;
        service.sendTraffic(50, 120);

        assertThat(service.healthEvents.stream().anyMatch(InstanceHealthChangedEvent::degraded))
                .isEqualTo(judged);
    }

    @Test
    void halvesFailuresAtOneCallInTenSeconds() {
        service.status = instance -> instance == 0 ? 500 : 200;

        assertThat(service.sendTraffic(0.1, 5_000).failedShare()).isBetween(0.1, 0.2);
    }

    /** Returns the traffic of instance 0, relative to that of instance 1. */
    private double relativeShare() {
        long[] counts = Balancers.counts(service.balancer, Fleet.of(3), 3_000);
        return (double) counts[0] / counts[1];
    }
}
