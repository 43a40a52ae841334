package io.rollcall.loadbalancer.invariants;

import static io.rollcall.loadbalancer.invariants.Setup.isCanary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the promises of the routing guide with random policies, fleets and incidents. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutingInvariantsTest {

    /** Returns one setup for each kind of incident. */
    Stream<Setup> setups() {
        return LongStream.range(0, Setup.Incident.values().length).mapToObj(Setup::new);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void crossesNoRestriction(Setup setup) {
        Run run = new Run(setup, Setup.concat(setup.staging(), setup.previews()));
        run.sendsLaneHeader = true;

        assertThat(run.play(10).attempts)
                .isNotEmpty()
                .allMatch(attempt -> "prod".equals(attempt.to().env()), "is in prod")
                .allMatch(attempt -> attempt.to().weight() > 0, "has a weight")
                .allMatch(attempt -> attempt.to().status() != InstanceStatus.DOWN, "is not down")
                .allMatch(attempt -> followsRoutes(attempt, setup), "follows its lane or route");
    }

    private static boolean followsRoutes(Run.Attempt attempt, Setup setup) {
        String lane = attempt.to().metadata("lane");
        if (lane != null) {
            return lane.equals(attempt.request().attribute("x-lane"));
        }
        if (!setup.hasRoutes() || attempt.first().metadata("lane") != null) {
            return true;
        }
        boolean isTester = setup.hasTesterRoute && attempt.request().attribute("x-canary") != null;
        boolean hasMoved = isCanary(attempt.to()) != isCanary(attempt.first());
        if (setup.strict && !setup.orElse && (hasMoved || (isTester && !isCanary(attempt.to())))) {
            return false;
        }
        if (setup.strict && !isTester && !setup.hasSplit && isCanary(attempt.to())) {
            return false;
        }
        int destinationSize = isCanary(attempt.first()) ? setup.canaries : setup.stable;
        return setup.incident != Setup.Incident.NONE || !hasMoved || attempt.number() > destinationSize;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void ignoresExcludedInstancesAndIdlePreviews(Setup setup) {
        List<String> alone = new Run(setup, List.of()).play(12).trace;

        assertThat(new Run(setup, Setup.concat(setup.staging(), setup.previews())).play(12).trace)
                .isEqualTo(alone);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void ignoresCallersInOtherEnvironment(Setup setup) {
        setup.zones |= !setup.subsets;
        Run mixed = new Run(setup, List.of(), 0, Setup.concat(Setup.callers(3), setup.staging()));

        assertThat(mixed.play(2).trace).isEqualTo(new Run(setup, List.of()).play(2).trace);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void keepsSplitDuringRollingUpdate(Setup setup) {
        setup.hasSplit = true;
        setup.incident = Setup.Incident.ROLLING_UPDATE;
        Run run = new Run(setup, List.of());
        run.sendsTesterHeader = false;

        List<Run.Attempt> calls = run.play(15).firstAttempts();

        long toCanary = calls.stream().filter(call -> isCanary(call.to())).count();
        assertThat(100.0 * toCanary / calls.size()).isCloseTo(setup.percent, within(setup.sticky ? 4.5 : 0.2));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void sharesCallsBySplitAndWeight(Setup setup) {
        setup.incident = Setup.Incident.NONE;
        setup.hedges = false;
        setup.prefer = false;
        setup.subsets &= !setup.hashesKeys(); // Building that many tables takes too long.
        setup.weights &= !setup.subsets && !List.of("random", "round-robin").contains(setup.strategy);
        int callers = setup.subsets ? 24 : 3;
        List<String> called = new ArrayList<>();

        for (int caller = 0; caller < callers; caller++) {
            Run run = new Run(setup, List.of(), caller, Setup.callers(callers));
            run.sendsTesterHeader = false;
            called.addAll(run.play(24 / callers).trace);
        }

        List<ServiceInstance> serving = setup.fleet().subList(0, setup.stable + setup.canaries);
        for (ServiceInstance instance : serving) {
            double expected = called.size() * expectedShare(instance, serving, setup);
            double slack = setup.subsets || setup.strategy.equals("ring-hash") ? 0.5 : 0.3;
            double tolerance = slack * expected + 5 * Math.sqrt(expected);
            // Subsetting promises only an upper bound.
            assertThat((double) Collections.frequency(called, instance.id()))
                    .as(instance.id())
                    .isBetween(setup.subsets ? 0 : expected - tolerance, expected + tolerance);
        }
    }

    private static double expectedShare(ServiceInstance instance, List<ServiceInstance> serving, Setup setup) {
        double weights = serving.stream()
                .filter(other -> !setup.hasRoutes() || isCanary(other) == isCanary(instance))
                .mapToInt(ServiceInstance::weight)
                .sum();
        double ofCanary = setup.hasSplit ? setup.percent / 100.0 : 0;
        double ofDestination = isCanary(instance) ? ofCanary : 1 - ofCanary;
        return (setup.hasRoutes() ? ofDestination : 1) * instance.weight() / weights;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void movesUsersOnlyTowardsGrowingStickyCanary(Setup setup) {
        setup.hasSplit = true;
        setup.sticky = true;
        LoadBalancer first = new Run(setup, setup.staging()).balancer;
        LoadBalancer second = new Run(setup, List.of(), 1, Setup.callers(3)).balancer;
        List<Integer> before = List.of();

        for (setup.percent = 20; setup.percent <= 100; setup.percent += 20) {
            first.setPolicy(setup.policy(0));
            second.setPolicy(setup.policy(1));
            List<Integer> users = canaryUsers(first);
            assertThat(users).containsAll(before).isEqualTo(canaryUsers(second));
            before = users;
        }
    }

    private static List<Integer> canaryUsers(LoadBalancer balancer) {
        return IntStream.range(0, 300)
                .filter(user -> isCanary(balancer.choose(RequestContext.of("user", "u" + user))))
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void callsOnlyCandidatesThatExplainLists(Setup setup) {
        Run run = new Run(setup, Setup.concat(setup.staging(), setup.previews()));
        run.sendsLaneHeader = true;
        run.explainsCalls = true;

        List<Run.Attempt> calls = run.play(10).firstAttempts();

        assertThat(run.explanations).isNotEmpty().allSatisfy((call, explanation) -> {
            String id = calls.get(call).to().id();
            assertThat(explanation.candidates())
                    .anyMatch(candidate -> candidate.instance().equals(id));
            assertThat(explanation.stages().stream().flatMap(stage -> stage.exclusions().stream()))
                    .noneMatch(exclusion -> exclusion.instance().equals(id));
        });
    }
}
