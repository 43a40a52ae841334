package io.rollcall.benchmarks.simulator.invariants;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rollcall.benchmarks.simulator.invariants.StandbySimulation.Fault;
import io.rollcall.benchmarks.simulator.invariants.StandbySimulation.Result;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** By default, two of three primary instances fail, which leaves the third with 150% load. */
class StandbyFailoverTest {
    private static final Subset PRIMARY = Subset.zone("a");
    private static final Subset STANDBY = Subset.zone("b");
    private static final Subset REQUESTED_ZONE = Subset.metadata("zone").sameAs("x-zone");
    private static final Route CONDITIONAL_PRIMARY =
            Route.when(RequestMatch.header("x-zone").is("a")).to(PRIMARY);

    private final long seed = Long.getLong("rollcall.standby.seed", 1);
    private final StandbySimulation simulation = new StandbySimulation(seed);

    /** The ways in which a policy can name a standby. */
    enum Standby {
        PREFERENCE,
        RANK,
        FALLBACK,
        STRICT_FALLBACK,
        LATER_ROUTE,
        CONDITIONAL_ROUTE,
        SAME_AS_ROUTE,
        ZONES;

        ServicePolicy.Builder policy() {
            return switch (this) {
                case PREFERENCE -> routes().prefer(PRIMARY);
                case RANK -> routes().prefer(Subset.first("first zone", comparing(ServiceInstance::zone)));
                case FALLBACK -> routes(Route.to(PRIMARY).orElse(STANDBY));
                case STRICT_FALLBACK -> routes(Route.to(PRIMARY).orElse(STANDBY).strict());
                case LATER_ROUTE -> routes(Route.to(PRIMARY), Route.to(STANDBY));
                case CONDITIONAL_ROUTE -> routes(CONDITIONAL_PRIMARY.orElse(STANDBY));
                case SAME_AS_ROUTE -> routes(Route.to(REQUESTED_ZONE));
                case ZONES -> routes().locality(Locality.auto("a"));
            };
        }
    }

    static Stream<Arguments> incidents() {
        return Stream.of(Standby.values())
                .flatMap(standby -> Stream.of(Fault.values())
                        .flatMap(fault -> Stream.of(arguments(standby, fault, 2), arguments(standby, fault, 3))));
    }

    @ParameterizedTest
    @Tag("extended")
    @MethodSource("incidents")
    void servesCallsIfStandbyHasCapacity(Standby standby, Fault fault, int faultyCount) {
        simulation.fault = fault;
        simulation.faultyCount = faultyCount;

        double failedPercent = simulation.run(standby.policy()).failedPercent();

        System.out.printf("%s, %d x %s: %.1f%% failed%n", standby, faultyCount, fault, failedPercent);
        assertThat(failedPercent).isLessThanOrEqualTo(5);
    }

    /** The calls exceed the retry budget, but each primary instance gets only a few of them. */
    @ParameterizedTest
    @EnumSource(names = {"STATUS_429", "RETRY_AFTER"})
    void servesCallsIfManyPrimaryInstancesRejectThem(Fault fault) {
        simulation.fault = fault;
        simulation.primaryCount = 8;
        simulation.faultyCount = 8;
        simulation.callsPerSecond = 40;

        assertThat(simulation.run(Standby.FALLBACK.policy()).failedPercent()).isLessThanOrEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource
    void leavesStandbyIdleIfPrimaryInstancesCarryTheLoad(Fault fault) {
        simulation.fault = fault;
        simulation.faultyCount = 1;
        simulation.callsPerSecond = 40;

        assertThat(simulation.run(Standby.PREFERENCE.policy()).standbyPercent()).isLessThan(0.1);
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, 2", "STATUS_429, 2", "STATUS_429, 3"})
    void returnsToPrimaryInstancesAfterRecovery(Fault fault, int faultyCount) {
        simulation.fault = fault;
        simulation.faultyCount = faultyCount;
        simulation.faultEndSeconds = 25;

        assertThat(simulation.run(Standby.FALLBACK.policy()).standbyPercent()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"PREFERENCE, STATUS_429, require", "LATER_ROUTE, REFUSED, strict", "SAME_AS_ROUTE, HANGING, strict"})
    void eachCallerLogsStartAndEndOfExcessCallsOnce(Standby standby, Fault fault, String cure) {
        simulation.fault = fault;
        simulation.end = Duration.ofMinutes(4);

        List<String> lines = simulation.run(standby.policy()).warnings();

        assertThat(lines).hasSize(4);
        assertThat(lines.subList(0, 2)).allSatisfy(line -> assertThat(line).contains("service: ", "(zone b)", cure));
        assertThat(lines.subList(2, 4)).containsOnly("service: standbys no longer get excess calls.");
    }

    @Test
    void usesStandbyThatIsSmallerThanThePrimaryPool() {
        simulation.standbyCount = 1;
        simulation.callsPerSecond = 90;

        assertThat(simulation.run(Standby.PREFERENCE.policy()).failedPercent()).isLessThan(2);
        assertThat(simulation.explanation()).contains("standbys take the calls of failing instances");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 45"})
    void failsFewerCallsWithInsufficientStandbyThanWithNone(int standbyCount, int otherCallsPerSecond) {
        StandbySimulation control = new StandbySimulation(seed);
        for (StandbySimulation service : List.of(simulation, control)) {
            service.callsPerSecond = 120;
            service.faultRate = 0.3;
        }
        simulation.standbyCount = standbyCount;
        simulation.otherCallsPerSecond = otherCallsPerSecond;
        control.standbyCount = 0;

        assertThat(simulation.run(Standby.PREFERENCE.policy()).failedPercent())
                .isLessThan(control.run(routes()).failedPercent());
    }

    /** The standbys can serve 100 of 120 calls per second. In about one of ten incidents, timeouts eject them too. */
    @ParameterizedTest
    @Tag("extended")
    @EnumSource(names = {"STATUS_500", "HANGING"})
    void keepsInsufficientStandbysWorkingIfAllPrimaryInstancesFail(Fault fault) {
        LongStream survivedIncidents = LongStream.range(seed, seed + 20).filter(incidentSeed -> {
            StandbySimulation incident = new StandbySimulation(incidentSeed);
            incident.fault = fault;
            incident.faultyCount = 3;
            incident.standbyCount = 2;
            incident.callsPerSecond = 120;
            return incident.run(Standby.PREFERENCE.policy()).failedPercent() < 22;
        });

        assertThat(survivedIncidents).hasSizeGreaterThanOrEqualTo(15);
    }

    static Stream<Arguments> restrictions() {
        Route toPrimary = Route.to(PRIMARY);
        return Stream.of(
                argumentSet("strict route", routes(toPrimary.strict()).prefer(PRIMARY)),
                argumentSet("weight 0", routes(toPrimary.add(0, STANDBY).strict())),
                argumentSet("later strict route", routes(toPrimary, CONDITIONAL_PRIMARY.strict())),
                argumentSet(
                        "later sameAs route",
                        routes(toPrimary, Route.to(REQUESTED_ZONE).strict())),
                argumentSet("shard", routes().require(REQUESTED_ZONE).prefer(PRIMARY)));
    }

    @ParameterizedTest
    @MethodSource("restrictions")
    void returnsExcessCallsToFailingInstancesIfStandbyIsForbidden(ServicePolicy.Builder policy) {
        simulation.faultRate = 0.3;

        Result result = simulation.run(policy);

        assertThat(result.standbyPercent()).isZero();
        assertThat(result.failedPercent()).isLessThan(15);
        assertThat(result.warnings()).isEmpty();
    }

    @Test
    void keepsExcessCallsOfPreviewAwayFromSharedInstances() {
        simulation.isPreview = true;

        assertThat(simulation
                        .run(Standby.PREFERENCE.policy().laneHeader("x-zone"))
                        .standbyPercent())
                .isZero();
    }

    private static ServicePolicy.Builder routes(Route... routes) {
        return ServicePolicy.builder().routes(List.of(routes));
    }
}
