package io.rollcall.loadbalancer.invariants;

import static io.rollcall.loadbalancer.invariants.Setup.isCanary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.loadbalancer.Explanation;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the promises of the routing guide with random policies, fleets and incidents. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutingInvariantsTest {
    private static final long SEED_WITH_STANDBYS = 240;
    private static final String STANDBY_STAGE = "standbys take the calls of failing instances: ";

    /** Returns one setup for each kind of incident. */
    Stream<Setup> setups() {
        return LongStream.range(0, Setup.Incident.values().length).mapToObj(Setup::new);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void crossesNoRestriction(Setup setup) {
        Simulation simulation = new Simulation(setup, Setup.concat(setup.staging(), setup.previews()));
        simulation.sendsLaneHeader = true;

        assertThat(simulation.runFor(10).attempts)
                .isNotEmpty()
                .allMatch(attempt -> "prod".equals(attempt.instance().env()), "is in prod")
                .allMatch(attempt -> attempt.instance().weight() > 0, "has a weight")
                .allMatch(attempt -> attempt.instance().status() != InstanceStatus.DOWN, "is not down")
                .allMatch(attempt -> followsRoutes(attempt, setup), "follows its lane or route");
    }

    private static boolean followsRoutes(Simulation.Attempt attempt, Setup setup) {
        String lane = attempt.instance().metadata("lane");
        if (lane != null) {
            return lane.equals(attempt.request().attribute("x-lane"));
        }
        if (!setup.hasRoutes() || attempt.firstInstance().metadata("lane") != null) {
            return true;
        }
        boolean isTester = setup.hasTesterRoute && attempt.request().attribute("x-canary") != null;
        boolean hasMoved = isCanary(attempt.instance()) != isCanary(attempt.firstInstance());
        if (setup.strict && !setup.hasFallback && (hasMoved || (isTester && !isCanary(attempt.instance())))) {
            return false;
        }
        if (setup.strict && !isTester && !setup.hasSplit && isCanary(attempt.instance())) {
            return false;
        }
        int destinationSize = isCanary(attempt.firstInstance()) ? setup.canaryCount : setup.stableCount;
        return setup.incident != Setup.Incident.NONE || !hasMoved || attempt.number() > destinationSize;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void ignoresExcludedInstancesAndIdlePreviews(Setup setup) {
        List<String> baselineTrace = new Simulation(setup, List.of()).runFor(12).trace;

        assertThat(new Simulation(setup, Setup.concat(setup.staging(), setup.previews())).runFor(12).trace)
                .isEqualTo(baselineTrace);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void ignoresCallersInOtherEnvironment(Setup setup) {
        setup.usesZones |= !setup.usesSubsets;
        Simulation mixedSimulation =
                new Simulation(setup, List.of(), 0, Setup.concat(Setup.callers(3), setup.staging()));

        assertThat(mixedSimulation.runFor(2).trace).isEqualTo(new Simulation(setup, List.of()).runFor(2).trace);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void keepsSplitDuringRollingUpdate(Setup setup) {
        setup.hasSplit = true;
        setup.incident = Setup.Incident.ROLLING_UPDATE;
        Simulation simulation = new Simulation(setup, List.of());
        simulation.sendsTesterHeader = false;

        List<Simulation.Attempt> calls = simulation.runFor(15).firstAttempts();

        long canaryCalls =
                calls.stream().filter(call -> isCanary(call.instance())).count();
        assertThat(100.0 * canaryCalls / calls.size()).isCloseTo(setup.canaryPercent, within(setup.sticky ? 4.5 : 0.2));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void sharesCallsBySplitAndWeight(Setup setup) {
        setup.incident = Setup.Incident.NONE;
        setup.usesHedging = false;
        setup.prefersZone = false;
        setup.usesSubsets &= !setup.hashesKeys(); // Building that many tables takes too long.
        setup.usesWeights &=
                !setup.usesSubsets && !List.of("random", "round-robin").contains(setup.strategy);
        int callers = setup.usesSubsets ? 24 : 3;
        List<String> calledIds = new ArrayList<>();

        for (int caller = 0; caller < callers; caller++) {
            Simulation simulation = new Simulation(setup, List.of(), caller, Setup.callers(callers));
            simulation.sendsTesterHeader = false;
            calledIds.addAll(simulation.runFor(24 / callers).trace);
        }

        List<ServiceInstance> servingInstances = setup.fleet().subList(0, setup.stableCount + setup.canaryCount);
        for (ServiceInstance instance : servingInstances) {
            double expected = calledIds.size() * expectedShare(instance, servingInstances, setup);
            double slack = setup.usesSubsets || setup.strategy.equals("ring-hash") ? 0.5 : 0.3;
            double tolerance = slack * expected + 5 * Math.sqrt(expected);
            // Subsetting promises only an upper bound.
            assertThat((double) Collections.frequency(calledIds, instance.id()))
                    .as(instance.id())
                    .isBetween(setup.usesSubsets ? 0 : expected - tolerance, expected + tolerance);
        }
    }

    private static double expectedShare(ServiceInstance instance, List<ServiceInstance> servingInstances, Setup setup) {
        double weights = servingInstances.stream()
                .filter(other -> !setup.hasRoutes() || isCanary(other) == isCanary(instance))
                .mapToInt(ServiceInstance::weight)
                .sum();
        double canaryShare = setup.hasSplit ? setup.canaryPercent / 100.0 : 0;
        double destinationShare = isCanary(instance) ? canaryShare : 1 - canaryShare;
        return (setup.hasRoutes() ? destinationShare : 1) * instance.weight() / weights;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void movesUsersOnlyTowardsGrowingStickyCanary(Setup setup) {
        setup.hasSplit = true;
        setup.sticky = true;
        LoadBalancer firstBalancer = new Simulation(setup, setup.staging()).balancer;
        LoadBalancer secondBalancer = new Simulation(setup, List.of(), 1, Setup.callers(3)).balancer;
        List<Integer> previousUsers = List.of();

        for (setup.canaryPercent = 20; setup.canaryPercent <= 100; setup.canaryPercent += 20) {
            firstBalancer.setPolicy(setup.policy(0));
            secondBalancer.setPolicy(setup.policy(1));
            List<Integer> users = canaryUsers(firstBalancer);
            assertThat(users).containsAll(previousUsers).isEqualTo(canaryUsers(secondBalancer));
            previousUsers = users;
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
        assertExplanationsMatchCalls(setup);
    }

    @Test
    void explainsStandbysAsAddedAndNotAsExcluded() {
        List<Explanation> explanations = assertExplanationsMatchCalls(new Setup(SEED_WITH_STANDBYS)).stream()
                .filter(explanation -> explanation.toString().contains(STANDBY_STAGE))
                .toList();

        assertThat(explanations).isNotEmpty().allSatisfy(explanation -> {
            List<String> standbys = explanation.stages().stream()
                    .filter(stage -> stage.name().startsWith(STANDBY_STAGE))
                    .flatMap(stage -> Stream.of(
                            stage.name().substring(STANDBY_STAGE.length()).split(", ")))
                    .toList();
            assertThat(explanation.candidates())
                    .map(Explanation.CandidateStats::instance)
                    .containsAll(standbys);
            assertThat(explanation.stages())
                    .flatMap(Explanation.Stage::exclusions)
                    .noneMatch(exclusion -> standbys.contains(exclusion.instance()));
        });
    }

    /** Returns the explanations that were checked. */
    private static Collection<Explanation> assertExplanationsMatchCalls(Setup setup) {
        Simulation simulation = new Simulation(setup, Setup.concat(setup.staging(), setup.previews()));
        simulation.sendsLaneHeader = true;
        simulation.explainsCalls = true;

        List<Simulation.Attempt> calls = simulation.runFor(10).firstAttempts();

        assertThat(simulation.explanations).isNotEmpty().allSatisfy((call, explanation) -> {
            String id = calls.get(call).instance().id();
            assertThat(explanation.candidates())
                    .anyMatch(candidate -> candidate.instance().equals(id));
            assertThat(explanation.stages().stream().flatMap(stage -> stage.exclusions().stream()))
                    .noneMatch(exclusion -> exclusion.instance().equals(id));
        });
        return simulation.explanations.values();
    }
}
