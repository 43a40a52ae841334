package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.Statistics;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a chi-square test to check how randomized strategies distribute calls over idle instances. */
class DistributionTest {
    private static final int REQUESTS = 40_000;

    @Seeds(20)
    void randomDrawsUniformly(Seeds.Generator generator) {
        List<ServiceInstance> fleet = randomFleet(generator);
        long[] counts = Balancers.counts(Balancers.of(Strategies.random(), fleet), fleet, REQUESTS);

        Statistics.assertFits(counts, fleet.stream().mapToDouble(i -> 1).toArray());
    }

    @Seeds(20)
    void weightedRandomDrawsByWeight(Seeds.Generator generator) {
        assertDistributesByWeight(Strategies.weightedRandom(), generator);
    }

    @Seeds(20)
    void leastRequestSharesIdleInstancesByWeight(Seeds.Generator generator) {
        assertDistributesByWeight(Strategies.leastRequest(), generator);
    }

    @Seeds(20)
    @Tag("extended")
    void leastRequestWithMoreChoicesSharesIdleInstancesByWeight(Seeds.Generator generator) {
        assertDistributesByWeight(Strategies.leastRequest(generator.between(3, 6)), generator);
    }

    @Seeds(20)
    void peakEwmaSharesUnmeasuredInstancesByWeight(Seeds.Generator generator) {
        assertDistributesByWeight(Strategies.peakEwma(), generator);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 7})
    void tiesAmongEqualWeightsAreBrokenAtRandom(int choices) {
        List<ServiceInstance> fleet = Fleet.of(11);
        long[] counts = Balancers.counts(Balancers.of(Strategies.leastRequest(choices), fleet), fleet, REQUESTS);

        Statistics.assertFits(counts, new double[] {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1});
    }

    @Test
    void dominantWeightDoesNotStarveOtherInstances() {
        List<ServiceInstance> fleet = Fleet.weights(10_000, 50, 50);
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), fleet);

        assertThat(Arrays.stream(Balancers.counts(balancer, fleet, REQUESTS))).allMatch(count -> count > 100);
    }

    private static void assertDistributesByWeight(Strategy strategy, Seeds.Generator generator) {
        List<ServiceInstance> fleet = randomFleet(generator);
        long[] counts = Balancers.counts(Balancers.of(strategy, fleet), fleet, REQUESTS);

        Statistics.assertFits(
                counts, fleet.stream().mapToDouble(ServiceInstance::weight).toArray());
    }

    private static List<ServiceInstance> randomFleet(Seeds.Generator generator) {
        return Fleet.weighted(generator.between(2, 20), i -> generator.between(20, 200));
    }
}
