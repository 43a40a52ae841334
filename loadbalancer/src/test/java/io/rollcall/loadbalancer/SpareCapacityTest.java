package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.loadbalancer.SimulatedService.Traffic;
import io.rollcall.model.Outcome;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how many calls return to an unhealthy instance. Each of the three instances can serve 40 calls per second. */
class SpareCapacityTest {
    private final SimulatedService service = new SimulatedService(3, "least-request");

    @BeforeEach
    void warmUp() {
        service.workers = 8;
        service.serviceTime = instance -> serviceTime();
        service.sendTraffic(60, 20);
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMEOUT", "CANCELLED"})
    void keepsQueuesShorterThanTimeLimit(Outcome timeLimitOutcome) {
        service.timeLimit = 1;
        service.timeLimitOutcome = timeLimitOutcome;
        service.status = instance -> instance == 0 ? 500 : 200;

        // The healthy instances have room for all but 15% of the calls. Round robin fails 33%.
        assertThat(service.sendTraffic(94, 100).failedShare()).isLessThan(0.25);
    }

    @Test
    void forgetsTimeLimitOfSingleCall() {
        service.status = instance -> instance == 0 ? 500 : 200;
        service.sendTraffic(70, 20);

        service.call(1, 1, 0.1, Outcome.TIMEOUT);

        assertThat(service.sendTraffic(70, 100).failedShare()).isLessThan(0.01);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void acceptsQueueingBeforeItReturnsCallsToInstanceThatServesNothing(int status) {
        service.status = instance -> instance == 0 ? status : 200;
        service.sendTraffic(77, 20);

        assertThat(service.sendTraffic(77, 200).failedShare()).isLessThan(0.025);
    }

    @Test
    void returnsOnlyExcessCallsToEjectedInstanceAndExplainsWhy() {
        service.status = instance -> instance == 0 ? 500 : 200;
        service.sendTraffic(100, 40);

        assertThat(service.sendTraffic(100, 60).failedShare()).isBetween(0.17, 0.24);
        assertThat(service.explanation()).contains("the other instances are overloaded");

        service.sendTraffic(20, 30);
        assertThat(service.sendTraffic(20, 60).failedShare()).isLessThan(0.01);
        assertThat(service.explanation()).doesNotContain("overloaded");
    }

    @Test
    void returnsCallsToSlowInstanceIfItsCapacityIsNeeded() {
        service.serviceTime = instance -> (instance == 0 ? 5 : 1) * serviceTime();
        service.sendTraffic(40, 60);

        Traffic traffic = service.sendTraffic(84, 200);

        assertThat(traffic.failedShare()).isZero();
        assertThat(traffic.shareOf(0)).isGreaterThan(0.04);
    }

    /** An instance that sheds load has no queue, so its latency does not show the overload. */
    @Test
    void returnsCallsToSlowInstanceIfHealthyInstancesRejectCalls() {
        service.serviceTime = instance -> instance == 0 ? 2 : 0.2;
        service.sendTraffic(10, 120);
        assertThat(service.sendTraffic(10, 30).shareOf(0)).isLessThan(0.03);

        for (int i = 0; i < 5; i++) {
            service.call(1, 1, 0.1, Outcome.OVERLOADED);
            service.call(2, 1, 0.1, Outcome.OVERLOADED);
        }

        assertThat(service.explanation()).contains("the other instances are overloaded");
    }

    /** If the degraded instance is just as slow, the cause is shared, such as a database, and is no overload. */
    @ParameterizedTest
    @CsvSource({"0.2, true", "6, false"})
    void keepsReturningCallsOnlyIfDegradedInstanceIsFaster(double degradedSeconds, boolean returnsCalls) {
        SimulatedService fleet = new SimulatedService(3, "round-robin");
        fleet.serviceTime = instance -> 0.2;
        fleet.status = instance -> instance == 0 && fleet.random.nextDouble() < 0.3 ? 500 : 200;
        fleet.sendTraffic(30, 60);

        fleet.serviceTime = instance -> instance == 0 ? degradedSeconds : 6;
        fleet.sendTraffic(30, 90);

        assertThat(fleet.sendTraffic(30, 60).shareOf(0)).isCloseTo(returnsCalls ? 0.33 : 0, within(0.1));
    }

    /** Returns a log-normal service time with a mean of 200 ms. */
    private double serviceTime() {
        return 0.2 * Math.exp(0.5 * service.random.nextGaussian() - 0.125);
    }
}
