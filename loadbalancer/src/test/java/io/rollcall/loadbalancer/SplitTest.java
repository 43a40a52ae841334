package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SplitTest {
    /** Three instances of each of versions 0 to 4. */
    private static final List<ServiceInstance> FLEET = IntStream.range(0, 15)
            .mapToObj(i -> Fleet.instance("i" + i).version(i % 5 + ".0.0").build())
            .toList();

    private static Route split(int... weights) {
        Route route = Route.split();
        for (int i = 0; i < weights.length; i++) {
            route = route.add(weights[i], version(i + ".x"));
        }
        return route;
    }

    private static LoadBalancer balancer(Route route) {
        return Balancers.of(ServicePolicy.builder().route(route), FLEET);
    }

    /** Returns the major version of the instance that each request goes to. */
    private static int[] chooseMajorVersions(LoadBalancer balancer, int requests, IntFunction<RequestContext> request) {
        return IntStream.range(0, requests)
                .map(i ->
                        Integer.parseInt(balancer.choose(request.apply(i)).id().substring(1)) % 5)
                .toArray();
    }

    private static int[] chooseMajorVersions(LoadBalancer balancer, int requests) {
        return chooseMajorVersions(balancer, requests, i -> RequestContext.empty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"90 10", "50 30 20", "33 67", "1 999", "1 1", "5 0 5", "10000 10000", "1 2 3 4"})
    void sharesAreExactOverAnyThousandConsecutivePicks(String split) {
        int[] weights =
                List.of(split.split(" ")).stream().mapToInt(Integer::parseInt).toArray();
        int total = IntStream.of(weights).sum();
        int[] majors = chooseMajorVersions(balancer(split(weights)), 3_500);

        for (int start = 0; start + 1_000 <= majors.length; start += 37) {
            int[] counts = new int[weights.length];
            IntStream.range(start, start + 1_000).forEach(i -> counts[majors[i]]++);
            for (int i = 0; i < weights.length; i++) {
                assertThat(counts[i]).as("from %d", start).isEqualTo(1_000 * weights[i] / total);
            }
        }
    }

    @Seeds(30)
    void keepsRandomSplitCloseToSharesOverThousandPicks(Seeds.Generator generator) {
        int[] weights = IntStream.range(0, generator.between(2, 5))
                .map(i -> generator.between(1, 400))
                .toArray();
        int total = IntStream.of(weights).sum();
        int[] majors = chooseMajorVersions(balancer(split(weights)), 1_000 + generator.between(0, 2_000));
        int[] counts = new int[weights.length];
        IntStream.range(majors.length - 1_000, majors.length).forEach(i -> counts[majors[i]]++);

        for (int i = 0; i < weights.length; i++) {
            assertThat(counts[i] - 1_000.0 * weights[i] / total).isBetween(-3.0, 3.0);
        }
    }

    @Test
    void keepsSharesExactAcrossUpdates() {
        LoadBalancer balancer = balancer(split(90, 10));
        int[] counts = new int[2];
        for (int i = 0; i < 1_000; i++) {
            String build = "b" + i;
            balancer.update(FLEET.stream()
                    .map(instance ->
                            instance.toBuilder().metadata("build", build).build())
                    .toList());
            counts[chooseMajorVersions(balancer, 1)[0]]++;
        }

        assertThat(counts).containsExactly(900, 100);
    }

    @Test
    void keepsUserOnSameDestination() {
        LoadBalancer balancer = balancer(split(90, 10).stickyBy("User-Id"));
        int[] firstMajors = chooseMajorVersions(balancer, 2_000, SplitTest::user);

        assertThat(chooseMajorVersions(balancer, 2_000, SplitTest::user)).isEqualTo(firstMajors);
        assertThat(IntStream.of(firstMajors).filter(major -> major == 1).count())
                .isBetween(160L, 240L);
    }

    @Test
    void keepsCanaryUsersWhenCanaryGrows() {
        int[] smallCanaryMajors =
                chooseMajorVersions(balancer(split(90, 10).stickyBy("user-id")), 2_000, SplitTest::user);
        int[] largeCanaryMajors =
                chooseMajorVersions(balancer(split(70, 30).stickyBy("user-id")), 2_000, SplitTest::user);

        assertThat(IntStream.range(0, 2_000).filter(i -> smallCanaryMajors[i] == 1))
                .allMatch(i -> largeCanaryMajors[i] == 1);
        assertThat(IntStream.of(largeCanaryMajors).sum())
                .isGreaterThan(2 * IntStream.of(smallCanaryMajors).sum());
    }

    @Test
    void fallsBackToKeyAndThenRotationIfAttributeIsMissing() {
        LoadBalancer balancer = balancer(split(50, 50).stickyBy("user-id"));
        int[] keyedMajors = chooseMajorVersions(balancer, 100, i -> RequestContext.keyed("same"));
        int[] keylessMajors = chooseMajorVersions(balancer, 100);

        assertThat(keyedMajors).containsOnly(keyedMajors[0]);
        assertThat(IntStream.of(keylessMajors).sum()).isEqualTo(50);
    }

    @Test
    void routesEqualAttributeAndKeyToSameDestination() {
        LoadBalancer balancer = balancer(split(50, 50).stickyBy("user-id"));

        assertThat(chooseMajorVersions(balancer, 200, i -> RequestContext.keyed("u" + i)))
                .isEqualTo(chooseMajorVersions(balancer, 200, SplitTest::user));
    }

    @Test
    void keepsSharesExactAcrossThreads() {
        LoadBalancer balancer = balancer(split(90, 10));
        List<Integer> majors = IntStream.range(0, 10_000)
                .parallel()
                .mapToObj(i -> chooseMajorVersions(balancer, 1)[0])
                .toList();

        assertThat(majors.stream().filter(major -> major == 1)).hasSize(1_000);
    }

    private static RequestContext user(int i) {
        return RequestContext.of("user-id", "u" + i);
    }

    @ParameterizedTest
    @CsvSource({"1, 49, 50", "50, 49, 1", "49, 1, 50", "0, 10, 90"})
    void retriesTryHeavierDestinationsFirst(int firstWeight, int secondWeight, int thirdWeight) {
        int[] weights = {firstWeight, secondWeight, thirdWeight};
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder().route(split(weights)), FLEET.subList(0, 3));

        for (int i = 0; i < 100; i++) {
            Selection firstRetry =
                    balancer.select(RequestContext.empty()).next().orElseThrow();
            Selection secondRetry = firstRetry.next().orElseThrow();

            assertThat(weights[FLEET.indexOf(firstRetry.instance())])
                    .isGreaterThan(weights[FLEET.indexOf(secondRetry.instance())]);
        }
    }
}
