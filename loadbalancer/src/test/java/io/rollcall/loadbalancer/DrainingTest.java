package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests selection when only draining and starting instances are left. */
class DrainingTest {
    private static final ServiceInstance DRAINING = Fleet.instance("draining")
            .version("2.0.0")
            .status(InstanceStatus.DRAINING)
            .build();
    private static final ServiceInstance STARTING =
            Fleet.instance("starting").status(InstanceStatus.STARTING).build();
    private static final ServiceInstance UP =
            Fleet.instance("up").version("1.0.0").build();

    /** Fault: Calls fail when only draining instances remain, although those instances can still respond (KEP-1669). */
    @Test
    void usesDrainingInstanceIfNoneIsUp() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder(), List.of(DRAINING, STARTING));

        assertThat(Balancers.shares(balancer, 20)).containsOnlyKeys("draining");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("no instance is up: draining, weight > 0")
                .contains("left out: starting STARTING");
    }

    @Test
    void prefersUpInstanceToDrainingInstance() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder(), List.of(DRAINING, UP));

        assertThat(Balancers.shares(balancer, 20)).containsOnlyKeys("up");
    }

    @Test
    void stopsUsingDrainingInstancesOnceOneIsUp() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder(), List.of(DRAINING, STARTING));

        balancer.update(
                List.of(DRAINING, STARTING.toBuilder().status(InstanceStatus.UP).build()));

        assertThat(Balancers.shares(balancer, 20)).containsOnlyKeys("starting");
    }

    @Test
    void prefersOtherDestinationToDrainingInstance() {
        Route route = Route.to(version("2.x"));

        assertThat(Balancers.of(ServicePolicy.builder().route(route), List.of(DRAINING, UP))
                        .choose()
                        .id())
                .isEqualTo("up");
        assertThat(Balancers.of(ServicePolicy.builder().route(route.strict()), List.of(DRAINING, UP))
                        .choose()
                        .id())
                .isEqualTo("draining");
    }

    @Test
    void policyCanDisableUseOfDrainingInstances() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder().drainingAsLastResort(false), List.of(DRAINING));

        assertThatThrownBy(balancer::choose)
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("draining DRAINING");
    }

    @Test
    void skipsDrainingInstanceWithWeightZero() {
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder(), List.of(DRAINING.toBuilder().weight(0).build()));

        assertThatThrownBy(balancer::choose)
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("weight 0");
    }
}
