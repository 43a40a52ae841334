package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The instance {@code i0} is not meant for ordinary calls. The other instances are ordinary. */
class ReservedInstancesTest {
    private static final Route ROLLED_BACK =
            Route.split().add(100, version("1.x")).add(0, version("2.x"));
    private static final Route TESTERS =
            Route.when(attribute("x-canary").is("true")).to(version("2.x"));

    enum Reservation {
        WEIGHT_ZERO(ServicePolicy.builder().route(ROLLED_BACK)),
        WEIGHT_ZERO_WITH_LANES(ServicePolicy.builder().route(ROLLED_BACK).laneHeader("x-lane")),
        FOR_TESTERS(ServicePolicy.builder().route(TESTERS).route(Route.to(version("1.x")))),
        PREVIEW(ServicePolicy.builder()),
        PREVIEW_BEHIND_ROUTE(
                ServicePolicy.builder().route(Route.to(version("*")).strict()));

        private final ServicePolicy policy;

        Reservation(ServicePolicy.Builder policy) {
            this.policy = policy.build();
        }

        SimulatedService start(int ordinaryCount) {
            SimulatedService service = new SimulatedService(0, policy.toBuilder());
            service.balancer.update(fleet(name().startsWith("PREVIEW") ? "pr-1" : "", ordinaryCount));
            return service;
        }
    }

    private static List<ServiceInstance> fleet(String lane, int ordinaryCount) {
        List<ServiceInstance> fleet = new ArrayList<>();
        fleet.add(Fleet.instance("i0").version("2.0.0").metadata("lane", lane).build());
        IntStream.rangeClosed(1, ordinaryCount)
                .forEach(i -> fleet.add(Fleet.instance("i" + i).version("1.0.0").build()));
        return fleet;
    }

    @ParameterizedTest
    @EnumSource
    void getsNoCallsWhileOneBusyInstanceFailsHalfOfThem(Reservation reservation) {
        SimulatedService service = reservation.start(1);
        service.call(1, 1, 0.01, Outcome.SERVER_ERROR);
        service.call(1, 1, 0.01, Outcome.SUCCESS);
        service.status = instance -> instance > 0 && service.random.nextBoolean() ? 500 : 200;

        assertThat(service.sendTraffic(200, 60).shareOf(0)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void takesOverAfterFewCallsIfTheOthersHang(Reservation reservation) {
        SimulatedService service = reservation.start(2);

        assertThat(countCallsUntilTakeover(service, Outcome.TIMEOUT)).isLessThanOrEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource
    void takesOverIfUnreliableInstancesFailEveryCallAndYieldsAfterTheirRepair(Reservation reservation) {
        SimulatedService service = reservation.start(2);
        service.status = instance -> instance > 0 && service.random.nextInt(10) < 3 ? 500 : 200;
        service.sendTraffic(50, 20);

        service.status = instance -> instance > 0 ? 500 : 200;
        service.sendTraffic(50, 5);
        assertThat(service.sendTraffic(50, 10).shareOf(0)).isGreaterThan(0.9);

        service.status = instance -> 200;
        service.sendTraffic(50, 60);
        assertThat(service.sendTraffic(50, 10).shareOf(0)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void getsRetryOnlyIfTheLastInstanceDidNotRespond(Reservation reservation) {
        LoadBalancer balancer = reservation.start(1).balancer;
        Selection answeredCall = balancer.select(RequestContext.empty());
        answeredCall.complete(Outcome.GATEWAY_ERROR);
        assertThat(answeredCall.next()).isEmpty();

        balancer.select(RequestContext.empty()).succeeded();
        Selection lostCall = balancer.select(RequestContext.empty());
        lostCall.failed();
        assertThat(lostCall.nextInLane()).isEmpty();
        assertThat(lostCall.next().orElseThrow().instance().id()).isEqualTo("i0");
    }

    @Test
    void explicitFallbackTakesOverFromUnreliableInstances() {
        SimulatedService service =
                new SimulatedService(0, ServicePolicy.builder().route(ROLLED_BACK.orElse(version("2.x"))));
        service.balancer.update(fleet("", 2));
        service.status = instance -> instance > 0 && service.random.nextBoolean() ? 500 : 200;

        assertThat(service.sendTraffic(50, 20).shareOf(0)).isGreaterThan(0.5);
    }

    @Test
    void minimumVersionOfAnotherRouteReservesNothing() {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .route(Route.when(attribute(":path").is("/export")).to(version(">=1")))
                .route(Route.to(version("1.x")));

        assertThat(Balancers.of(policy, fleet("", 1)).eligibleInstances(RequestContext.empty()))
                .hasSize(2);
    }

    @Test
    void laneGetsCallsIfRouteOrPreferenceSelectsIt() {
        Route canary = Route.split().add(90, version("1.x")).add(10, version("2.x"));
        Subset beta = Subset.metadata("lane").is("beta");

        assertThat(Balancers.shares(Balancers.of(ServicePolicy.builder().route(canary), fleet("beta", 2)), 100))
                .containsEntry("i0", 10);
        assertThat(Balancers.shares(Balancers.of(ServicePolicy.builder().prefer(beta), fleet("beta", 2)), 100))
                .containsOnlyKeys("i0");
    }

    @Test
    void laneThatOutnumbersSharedInstancesIsNoPreview() {
        List<ServiceInstance> fleet = fleet("pr-1", 1);
        fleet.add(Fleet.instance("main-1").metadata("lane", "main").build());
        fleet.add(Fleet.instance("main-2").metadata("lane", "main").build());

        assertThat(Balancers.shares(Balancers.of(ServicePolicy.builder(), fleet), 100))
                .containsOnlyKeys("i1", "main-1", "main-2");
    }

    @Test
    void explainsWhyPreviewIsLeftOut() {
        assertThat(Reservation.PREVIEW.start(1).explanation()).contains("i0 a preview in lane pr-1");
    }

    private static int countCallsUntilTakeover(SimulatedService service, Outcome outcome) {
        for (int calls = 0; calls < 100; calls++) {
            Selection selection = service.balancer.select(RequestContext.empty());
            if (selection.instance().id().equals("i0")) {
                return calls;
            }
            service.advanceTime(0.3);
            selection.complete(outcome);
        }
        return Integer.MAX_VALUE;
    }
}
