package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The instances 0 to 8 run the stable version and take 10 ms. The further instances are canaries and take 100 ms. */
class LatencyGroupsTest {
    private static final int FIRST_CANARY = 9;
    private static final Route SPLIT =
            Route.split().add(50, Subset.version("1.x")).add(50, Subset.version("2.x"));

    private final SimulatedService service =
            new SimulatedService(0, ServicePolicy.builder().route(SPLIT));

    LatencyGroupsTest() {
        service.serviceTime = instance -> instance < FIRST_CANARY ? 0.01 : 0.1;
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0", "3, 0"})
    void reportsSlowerVersionAsDegradedOnlyIfItHasOneInstance(int canaries, int expectedEvents) {
        deployCanaries(canaries);

        service.sendTraffic(100, 60);

        assertThat(service.healthEvents).hasSize(expectedEvents);
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void givesNewInstanceOfSlowerVersionItsFullShare(int canaries) {
        deployCanaries(canaries);
        service.sendTraffic(100, 30);
        deployCanaries(canaries + 1);
        service.sendTraffic(100, 40);

        double share = service.sendTraffic(100, 20).shareOf(FIRST_CANARY + canaries);

        assertThat(share * (canaries + 1)).isBetween(0.45, 0.55);
    }

    @Test
    void avoidsInstanceThatIsSlowerThanItsVersion() {
        deployCanaries(3);
        service.sendTraffic(100, 20);
        service.serviceTime = instance -> instance < FIRST_CANARY ? 0.01 : instance == FIRST_CANARY ? 0.8 : 0.1;
        service.sendTraffic(100, 20);

        assertThat(service.sendTraffic(100, 20).shareOf(FIRST_CANARY)).isLessThan(0.02);
    }

    /** The new version starts in two batches, and gets its first calls when the route is switched. */
    @ParameterizedTest
    @CsvSource({"100, 0", "100, 60", "2, 60"})
    void avoidsInstanceThatIsSlowFromTheStartOfItsVersion(int callsPerSecond, int batchSeconds) {
        int slowInstance = FIRST_CANARY + 3;
        service.serviceTime = instance -> instance == slowInstance ? 0.2 : 0.02;
        service.balancer.setPolicy(policyWith(Route.to(Subset.version("1.x"))));
        deployCanaries(0);
        deployCanaries(2);
        service.sendTraffic(callsPerSecond, batchSeconds);
        deployCanaries(4);
        service.sendTraffic(callsPerSecond, 30);

        service.balancer.setPolicy(policyWith(Route.to(Subset.version("2.x"))));
        service.sendTraffic(callsPerSecond, 60);

        assertThat(service.sendTraffic(callsPerSecond, 120).shareOf(slowInstance))
                .isLessThan(0.05);
    }

    @Test
    void keepsCallingInstanceThatNeedsMoreCallsToWarmUpThanItsVersion() {
        int[] calls = new int[FIRST_CANARY + 4];
        service.serviceTime = instance -> calls[instance]++ < (instance == FIRST_CANARY ? 600 : 200) ? 0.1 : 0.01;
        deployCanaries(0);
        deployCanaries(4);
        service.sendTraffic(100, 120);

        assertThat(service.sendTraffic(100, 30).shareOf(FIRST_CANARY)).isGreaterThan(0.1);
    }

    @Test
    void avoidsSlowInstanceThatOnlyReachesTheColdLatencyOfItsVersion() {
        service.serviceTime = instance -> instance == FIRST_CANARY ? 0.2 : 0.1;
        deployCanaries(0);
        deployCanaries(4);
        service.sendTraffic(100, 40);

        service.serviceTime = instance -> instance == FIRST_CANARY ? 0.1 : 0.01;
        service.sendTraffic(100, 30);

        assertThat(service.sendTraffic(100, 30).shareOf(FIRST_CANARY)).isLessThan(0.02);
    }

    @Test
    void avoidsInstanceThatAlwaysFailsIfItsWholeDestinationIsEjected() {
        service.balancer.setPolicy(policyWith(SPLIT.strict()));
        deployCanaries(2);
        service.status = instance ->
                instance == FIRST_CANARY || (instance > FIRST_CANARY && service.random.nextDouble() < 0.3) ? 500 : 200;
        service.sendTraffic(200, 30);

        assertThat(service.sendTraffic(200, 60).shareOf(FIRST_CANARY)).isLessThan(0.06);
    }

    @ParameterizedTest
    @CsvSource({"2", "12"})
    void avoidsSlowerVersionAfterTheSplitIsRemoved(int canaries) {
        deployCanaries(canaries);
        service.sendTraffic(100, 30);
        service.balancer.setPolicy(ServicePolicy.defaults());
        service.sendTraffic(100, 20);

        assertThat(service.sendTraffic(100, 20).shareOf(FIRST_CANARY)).isLessThan(0.01);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "true, true"})
    void continuesSlowStartIfThePolicyChanges(boolean hadSplit, boolean hasSplit) {
        int coldInstance = FIRST_CANARY + 4;
        service.serviceTime = instance -> instance == coldInstance ? 0.1 : 0.01;
        service.balancer.setPolicy(hadSplit ? policyWith(SPLIT) : ServicePolicy.defaults());
        deployCanaries(4);
        service.sendTraffic(200, 20);
        deployCanaries(5);
        service.sendTraffic(200, 5);

        service.balancer.setPolicy(hasSplit ? policyWith(SPLIT.strict()) : ServicePolicy.defaults());

        assertThat(service.sendTraffic(200, 20).shareOf(coldInstance)).isLessThan(0.01);
    }

    /** The healthy canary can serve only 40 of its version's 70 calls per second. */
    @ParameterizedTest
    @CsvSource({"true, 0.3, 0.12", "false, 1, 0.08"})
    void returnsCallsToFailingInstancesOnlyIfTheyCannotFailOver(
            boolean isStrict, double failureRate, double maxFailedShare) {
        service.balancer.setPolicy(policyWith(isStrict ? SPLIT.strict() : SPLIT));
        service.workers = 4;
        service.timeLimit = 1;
        deployCanaries(3);
        service.sendTraffic(140, 20);

        service.status = instance -> instance > FIRST_CANARY && service.random.nextDouble() < failureRate ? 500 : 200;

        assertThat(service.sendTraffic(140, 90).failedShare()).isLessThan(maxFailedShare);
    }

    /** These are the settings that the routing guide advises for overlapping destinations. */
    @Test
    void spreadsCallsInOverlappingDestinationsWithoutLatencyComparisons() {
        service.balancer.setPolicy(ServicePolicy.builder()
                .route(SPLIT.add(1, Subset.all()))
                .outlierDetection(detection -> detection.slowness(false))
                .slowStart(SlowStart.over(Duration.ofSeconds(30)))
                .build());

        givesNewInstanceOfSlowerVersionItsFullShare(3);
    }

    private static ServicePolicy policyWith(Route route) {
        return ServicePolicy.builder().route(route).build();
    }

    private void deployCanaries(int count) {
        service.balancer.update(IntStream.range(0, FIRST_CANARY + count)
                .mapToObj(i -> Fleet.instance("i" + i)
                        .version(i < FIRST_CANARY ? "1.4.0" : "2.0.0")
                        .build())
                .toList());
    }
}
