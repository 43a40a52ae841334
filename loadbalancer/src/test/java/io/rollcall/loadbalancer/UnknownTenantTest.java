package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Named.named;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Any visitor can name an unknown tenant, so the error must be short and cheap. */
class UnknownTenantTest {
    private static final Subset SHARD = Subset.metadata("shard").sameAs("x-tenant");
    private static final Subset CANARY = Subset.version("2.x");
    private static final RequestContext REQUEST =
            RequestContext.of("x-tenant", "visitor".repeat(1_000)).and("x-env", "prod");

    static List<Named<ServicePolicy.Builder>> policies() {
        return List.of(
                named("no lookup", require(SHARD)),
                named("lookup without result", require(Subset.metadata("shard").sameAs("x-tenant", tenant -> null))),
                named(
                        "lookup of the same value",
                        require(Subset.metadata("shard").sameAs("x-tenant", String::strip))),
                named(
                        "second condition",
                        require(Subset.metadata("env").sameAs("x-env")).require(SHARD)),
                named("strict route", routeStrictly(Route.to(SHARD))),
                named("strict split", routeStrictly(Route.split().add(90, SHARD).add(10, SHARD.and(CANARY)))),
                named(
                        "fallback within the shard",
                        routeStrictly(Route.to(SHARD.and(CANARY)).orElse(SHARD))),
                named("strict route and lanes", routeStrictly(Route.to(SHARD)).laneHeader("x-lane")));
    }

    private static ServicePolicy.Builder routeStrictly(Route route) {
        return ServicePolicy.builder().route(route.strict());
    }

    private static ServicePolicy.Builder require(Subset subset) {
        return ServicePolicy.builder().require(subset);
    }

    private static List<ServiceInstance> createShards(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Fleet.instance("i" + i)
                        .env("prod")
                        .metadata("shard", "s" + i)
                        .build())
                .toList();
    }

    private static String catchMessage(LoadBalancer balancer) {
        return catchThrowableOfType(NoInstanceException.class, () -> balancer.choose(REQUEST))
                .getMessage();
    }

    @ParameterizedTest
    @MethodSource("policies")
    void namesAttributeWithoutListingInstances(ServicePolicy.Builder policy) {
        assertThat(catchMessage(Balancers.of(policy, createShards(200))))
                .contains("check the request's x-tenant", "200 → 0")
                .doesNotContain("visitor", "left out")
                .hasSizeLessThan(500);
    }

    static List<Named<ServicePolicy.Builder>> policiesWithEmptyDefault() {
        Route emptyRoute = Route.to(Subset.env("test")).strict();
        return List.of(
                named("fallback", routeStrictly(Route.to(SHARD).orElse(Subset.env("test")))),
                named(
                        "next route",
                        ServicePolicy.builder().route(Route.to(SHARD)).route(emptyRoute)),
                named("lanes", ServicePolicy.builder().laneHeader("x-tenant").route(emptyRoute)));
    }

    @ParameterizedTest
    @MethodSource("policiesWithEmptyDefault")
    void namesEmptyDefaultWithoutVisitorsValue(ServicePolicy.Builder policy) {
        assertThat(catchMessage(Balancers.of(policy, createShards(200))))
                .contains("env test")
                .doesNotContain("visitor", "check the request's")
                .hasSizeLessThan(1_000);
    }

    @Test
    void doesNotDenyThatExcludedShardExists() {
        LoadBalancer balancer =
                Balancers.of(require(SHARD).require(Subset.metadata("shard").in("s0")), createShards(2));

        assertThatThrownBy(() -> balancer.choose(RequestContext.of("x-tenant", "s1")))
                .hasMessageContaining("no allowed instance has the request's x-tenant");
    }

    @Test
    void blamesFixedConditionThatNoInstanceMeets() {
        assertThat(catchMessage(Balancers.of(require(Subset.env("test")).require(SHARD), createShards(200))))
                .contains("200 × env prod")
                .doesNotContain("check the request's");
    }

    @Test
    void shortensTextButNotStagesOfExplanation() {
        Explanation explanation =
                Balancers.of(require(SHARD), createShards(200)).explain(REQUEST);

        assertThat(explanation.toString())
                .contains("i0 shard s0; ", "; other reasons: 192")
                .hasSizeLessThan(1_000);
        assertThat(explanation.stages().get(0).exclusions()).hasSize(200);
    }
}
