package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static io.rollcall.loadbalancer.route.Subset.env;
import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.Seeds.Generator;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a caller in the environment {@code prod}. */
class OwnEnvTest {
    private static final List<ServiceInstance> FLEET = List.of(
            Fleet.instance("none").version("1.0.0").build(),
            Fleet.instance("prod").env("prod").version("1.0.0").build(),
            Fleet.instance("capitals").env("PROD ").version("1.0.0").build(),
            Fleet.instance("staging").env("staging").version("1.0.0").build(),
            Fleet.instance("dev").env("dev").version("1.0.0").build());
    private static final String OWN = "none prod capitals";
    private static final String ALL = OWN + " staging dev";

    private Set<String> ownEnvs = Set.of("prod");

    @Seeds(400)
    void noAttemptLeavesOwnEnvUnlessItsRouteNamesTheOther(Generator generator) {
        ServicePolicy.Builder policy = randomPolicy(generator);
        boolean hasTesters = generator.nextBoolean();
        List<Route> routes = new ArrayList<>(policy.build().routes());
        if (hasTesters) {
            Route testers = Route.when(attribute("x-test").is("true")).to(env("staging"));
            routes.add(generator.between(0, routes.size()), generator.nextBoolean() ? testers.strict() : testers);
        }
        LoadBalancer balancer = balancer(policy.routes(routes), List.of());

        for (int call = 0; call < 60; call++) {
            if (call % 20 == 0) {
                balancer.update(randomFleet(generator));
            }
            boolean isTester = generator.nextBoolean();
            RequestContext request =
                    RequestContext.of("x-test", "" + isTester).and("x-lane", pick(generator, "a", "b"));

            assertThat(findReachedEnvs(balancer, request, generator))
                    .as("%s", balancer.policy())
                    .isSubsetOf("none", "prod", hasTesters && isTester ? "staging" : "prod");
            balancer.tick();
        }
    }

    private static ServicePolicy.Builder randomPolicy(Generator generator) {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .laneHeader(generator.nextBoolean() ? "x-lane" : null)
                .locality(generator.nextBoolean() ? Locality.auto("a") : Locality.disabled())
                .replacePreferred(generator.nextBoolean() ? List.of(Subset.zone("a")) : List.of())
                .replaceRequired(generator.between(0, 3) == 0 ? List.of(version("<3")) : List.of());
        for (int i = generator.between(0, 2); i > 0; i--) {
            Route route = pick(
                    generator,
                    Route.to(version("2.x")),
                    Route.to(version("3.x")).orElse(Subset.all()),
                    Route.split().add(1, version("1.x")).add(generator.between(0, 1), version("2.x")),
                    Route.when(attribute("x-lane").is("a")).to(version("2.x")),
                    Route.to(Subset.metadata("zone").sameAs("x-lane")));
            policy.route(generator.between(0, 3) == 0 ? route.strict() : route);
        }
        return policy;
    }

    private static List<ServiceInstance> randomFleet(Generator generator) {
        List<ServiceInstance> fleet = new ArrayList<>();
        for (int i = generator.between(1, 12); i > 0; i--) {
            ServiceInstance.Builder instance = Fleet.instance("i" + i)
                    .version(generator.between(1, 3) + ".0.0")
                    .zone(pick(generator, "a", "b"))
                    .metadata("lane", pick(generator, "", "", "a"))
                    .status(pick(generator, InstanceStatus.UP, InstanceStatus.UP, InstanceStatus.DRAINING));
            String env = pick(generator, "none", "prod", "Prod", "staging", "dev");
            fleet.add((env.equals("none") ? instance : instance.env(env)).build());
        }
        return fleet;
    }

    /** Fails each attempt in a random way, and also searches as gRPC does. */
    private static Set<String> findReachedEnvs(LoadBalancer balancer, RequestContext request, Generator generator) {
        List<ServiceInstance> instances = new ArrayList<>(balancer.eligibleInstances(request));
        try {
            for (Optional<Selection> attempt = Optional.of(balancer.select(request));
                    attempt.isPresent();
                    attempt = attempt.get().next()) {
                instances.add(attempt.get().instance());
                attempt.get().complete(pick(generator, Outcome.values()));
            }
        } catch (NoInstanceException e) {
            assertThat(e).hasMessageContaining("no instance of users");
        }
        Optional<ServiceInstance> leftOutInstance;
        while ((leftOutInstance = balancer.chooseLeftOut(request, null, instances::contains)).isPresent()) {
            instances.add(leftOutInstance.get());
        }
        Set<String> envs = new HashSet<>();
        instances.forEach(i -> envs.add(i.env() == null ? "none" : i.env().toLowerCase(Locale.ROOT)));
        return envs;
    }

    static Stream<Arguments> policies() {
        Route testers = Route.when(attribute("x-test").is("true")).to(env("staging"));
        return Stream.of(
                Arguments.of(ServicePolicy.builder(), OWN),
                Arguments.of(ServicePolicy.builder().require(env("staging")), "staging"),
                Arguments.of(ServicePolicy.builder().require(Subset.all()), ALL),
                Arguments.of(ServicePolicy.builder().prefer(env("prod")), ALL),
                Arguments.of(ServicePolicy.builder().route(Route.to(env("prod"))), ALL),
                Arguments.of(ServicePolicy.builder().route(testers), OWN),
                Arguments.of(ServicePolicy.builder().route(Route.to(env("staging"))), OWN + " staging"),
                Arguments.of(
                        ServicePolicy.builder()
                                .route(Route.split().add(9, version("1.x")).add(1, env("staging"))),
                        OWN + " staging"));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void reachesTheInstancesThatThePolicyAllows(ServicePolicy.Builder policy, String ids) {
        assertThat(balancer(policy, FLEET).eligibleInstances(RequestContext.empty()))
                .extracting(ServiceInstance::id)
                .containsExactlyInAnyOrder(ids.split(" "));
    }

    @Test
    void followsChangeOfEnvAndKeepsPolicyAndList() {
        LoadBalancer balancer = balancer(ServicePolicy.builder(), FLEET);

        ownEnvs = Set.of("dev");
        balancer.refreshOwnEnvs();
        balancer.setPolicy(ServicePolicy.defaults());

        assertThat(balancer.eligibleInstances(RequestContext.empty()))
                .extracting(ServiceInstance::id)
                .containsExactly("none", "dev");
        assertThat(balancer.policy()).isEqualTo(ServicePolicy.defaults());
        assertThat(balancer.snapshot().instances()).isEqualTo(FLEET);
    }

    @Test
    void namesTheSettingThatAllowsAnotherEnv() {
        LoadBalancer balancer = balancer(ServicePolicy.builder(), FLEET.subList(3, 4));

        assertThatThrownBy(balancer::choose)
                .hasMessageContainingAll(
                        "start one in prod",
                        "rollcall.services.users.require.env=staging",
                        "require(Subset.env(\"staging\"))",
                        "this caller's env prod or absent");
    }

    private LoadBalancer balancer(ServicePolicy.Builder policy, List<ServiceInstance> instances) {
        LoadBalancer balancer = InternalLoadBalancer.builder(Fleet.SERVICE, new HashSet<>(), () -> ownEnvs, () -> {})
                .policy(policy.build())
                .randomness(Randomness.seeded(1))
                .clock(new VirtualTime())
                .warningLog(line -> {})
                .build();
        balancer.update(instances);
        return balancer;
    }

    @SafeVarargs
    private static <T> T pick(Generator generator, T... values) {
        return values[generator.between(0, values.length - 1)];
    }
}
