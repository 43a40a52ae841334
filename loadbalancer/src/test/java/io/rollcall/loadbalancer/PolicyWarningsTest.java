package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the warnings about a policy that does not fit the metadata. */
class PolicyWarningsTest {
    private final List<String> warnings = new ArrayList<>();

    private static ServicePolicy.Builder policy(Route... routes) {
        return ServicePolicy.builder().routes(List.of(routes));
    }

    private static Route split(int percent, String canary) {
        return Route.split().add(100 - percent, Subset.version("1.x")).add(percent, Subset.version(canary));
    }

    static Stream<Arguments> mismatchedSetups() {
        return Stream.of(
                Arguments.of(policy(split(10, "2.x")), "version", "- 2.0.0", "i0 (no version) matches no route"),
                Arguments.of(policy(split(0, "2.x")), "version", "a1b2c3d 2.0.0", "no instance has version 1.x"),
                Arguments.of(policy(split(10, "1.5.x")), "version", "1.4.0 1.5.0", "i1 is in two destinations"),
                Arguments.of(policy(split(0, "2.x")), "version", "2.0.0", "version 2.x has weight 0"),
                Arguments.of(policy(), "env", "prod - staging", "prod (i0) and staging (i2)"),
                Arguments.of(policy(), "lane", "- pr-1 pr-1", "the preview i1 (lane pr-1)"));
    }

    @ParameterizedTest(name = "{3}")
    @MethodSource("mismatchedSetups")
    void warnsOnceOnNextTick(ServicePolicy.Builder policy, String key, String values, String example) {
        LoadBalancer balancer = balancer(policy, warnings::add);

        balancer.update(fleet(key, values));
        assertThat(warnings).isEmpty();
        balancer.tick();
        assertThat(warnings).singleElement().asString().startsWith("users: ").contains(example, "Next: ");

        balancer.update(List.of());
        balancer.tick();
        balancer.update(Fleet.reversed(fleet(key, values)));
        balancer.setPolicy(policy.timeout(Duration.ofSeconds(1)).build());
        balancer.tick();
        assertThat(warnings).hasSize(1);
    }

    static Stream<Arguments> ordinarySetups() {
        Route testerRoute =
                Route.when(RequestMatch.attribute("x-canary").is("true")).to(Subset.version("3.x"));
        Route pinnedRoute = Route.to(Subset.metadata("version").sameAs("x-version"));
        return Stream.of(
                Arguments.of(policy(split(10, "2.x")), "version", "1.4.0"),
                Arguments.of(policy(split(10, "2.x")), "version", "1.4.0 2.0.0 3.0.0"),
                Arguments.of(policy(testerRoute, split(10, "2.x")), "version", "1.4.0 3.0.0"),
                Arguments.of(policy(pinnedRoute, split(10, "2.x")), "version", "1.4.0 3.0.0"),
                Arguments.of(policy(testerRoute), "version", "1.4.0"),
                Arguments.of(policy(split(0, "1.5.x")), "version", "1.4.0 1.5.0"),
                Arguments.of(policy(split(10, "1.x")), "version", "1.4.0"),
                Arguments.of(policy(split(10, "2.x").strict()), "version", "1.4.0 3.0.0"),
                Arguments.of(policy(split(10, "2.x")).require(Subset.version("<3")), "version", "1.4.0 3.0.0"),
                Arguments.of(policy(split(0, "2.x").strict()), "version", "2.0.0"),
                Arguments.of(policy(split(0, "2.x").orElse(Subset.version("2.x"))), "version", "2.0.0"),
                Arguments.of(policy(split(0, "2.x"), Route.to(Subset.version("3.x"))), "version", "2.0.0 3.0.0"),
                Arguments.of(policy(), "env", "- prod"),
                Arguments.of(policy().require(Subset.all()), "env", "prod staging"),
                Arguments.of(policy().prefer(Subset.env("prod")), "env", "prod staging"),
                Arguments.of(policy(Route.to(Subset.env("blue"))), "env", "blue green"),
                Arguments.of(policy(), "lane", "main main"),
                Arguments.of(policy().laneHeader("x-lane"), "lane", "- pr-1"),
                Arguments.of(policy(Route.to(Subset.metadata("lane").absent())), "lane", "- pr-1"));
    }

    @ParameterizedTest(name = "{index}: {2}")
    @MethodSource("ordinarySetups")
    void doesNotWarnInOrdinarySetup(ServicePolicy.Builder policy, String key, String values) {
        LoadBalancer balancer = balancer(policy, warnings::add);

        balancer.update(fleet(key, values));
        balancer.tick();

        assertThat(warnings).isEmpty();
    }

    static Stream<ServicePolicy.Builder> lenientRollbacks() {
        Route split = split(0, "2.x");
        return Stream.of(policy(split), policy(split.orElse(Subset.all())), policy(split, Route.to(Subset.all())));
    }

    @Test
    void reportsNoTakeoverIfEarlierRouteGetsAllCalls() {
        LoadBalancer balancer = balancer(policy(Route.to(Subset.all()), split(0, "2.x")), warnings::add);

        balancer.update(fleet("version", "2.0.0"));
        balancer.tick();

        assertThat(warnings).isEmpty();
    }

    @Test
    void warnsAboutEachTakeover() {
        LoadBalancer balancer = balancer(policy(split(0, "2.x")), warnings::add);

        for (String versions : List.of("2.0.0", "2.0.0 2.0.0", "2.0.0 1.4.0", "2.0.0")) {
            balancer.update(fleet("version", versions));
            balancer.tick();
        }

        assertThat(warnings).hasSize(2);
    }

    @ParameterizedTest
    @MethodSource("lenientRollbacks")
    void warnsIfEjectionMovesCallsToDestinationWithWeightZero(ServicePolicy.Builder policy) {
        LoadBalancer balancer = balancer(policy, warnings::add);
        balancer.update(fleet("version", "1.4.0 2.0.0"));
        balancer.tick();
        assertThat(warnings).isEmpty();

        balancer.select(RequestContext.empty()).eject("broken");
        balancer.tick();

        assertThat(balancer.choose().version()).isEqualTo("2.0.0");
        assertThat(warnings).singleElement().asString().contains("version 2.x has weight 0, but takes over");
    }

    @Test
    void acceptsUpdatesWhileLogIsBlocked() throws Exception {
        CompletableFuture<String> loggedLine = new CompletableFuture<>();
        CompletableFuture<Boolean> logRelease =
                new CompletableFuture<Boolean>().completeOnTimeout(false, 1, TimeUnit.MINUTES);
        LoadBalancer balancer = balancer(policy(), line -> {
            loggedLine.complete(line);
            logRelease.join();
        });
        balancer.update(fleet("env", "prod staging"));
        new Thread(balancer::tick).start();
        loggedLine.get(1, TimeUnit.MINUTES);

        balancer.update(fleet("env", "prod"));
        balancer.tick();

        assertThat(logRelease.complete(true)).isTrue();
    }

    private static LoadBalancer balancer(ServicePolicy.Builder policy, Consumer<String> log) {
        return LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy.build())
                .clock(new VirtualTime())
                .warningLog(log)
                .build();
    }

    /** Returns one instance for each word of {@code values}. A dash stands for a missing value. */
    private static List<ServiceInstance> fleet(String key, String values) {
        List<ServiceInstance> fleet = new ArrayList<>();
        for (String value : values.split(" ")) {
            ServiceInstance.Builder instance = Fleet.instance("i" + fleet.size());
            fleet.add((value.equals("-") ? instance : instance.metadata(key, value)).build());
        }
        return fleet;
    }
}
