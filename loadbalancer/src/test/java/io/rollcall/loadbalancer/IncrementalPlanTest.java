package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a new routing plan reuses the unaffected parts of the previous plan. */
class IncrementalPlanTest {

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "4, true", "5, true"})
    @Tag("extended")
    void incrementalPlanEqualsPlanBuiltFromScratch(long seed, boolean allServe) {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .strategy(Strategies.maglev(options -> options.tableSize(1_021)))
                .require(Subset.env("prod"))
                .prefer(Subset.metadata("tier").is("gold"))
                .route(Route.when(attribute("canary").is("yes")).to(Subset.version("2.x")))
                .route(Route.when(attribute("zone").is("a"))
                        .to(Subset.zone("a"))
                        .orElse(Subset.zone("b"))
                        .strict());
        Random random = new Random(seed);
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            instances.add(randomInstance(i, allServe, random));
        }
        LoadBalancer balancer = Balancers.of(policy, instances);

        for (int change = 0; change < 200; change++) {
            int index = random.nextInt(instances.size());
            switch (random.nextInt(6)) {
                case 0 -> instances.add(index, randomInstance(100 + change, allServe, random));
                case 1 ->
                    instances
                            .subList(index, instances.size() > 4 ? index + 1 : index)
                            .clear();
                default ->
                    instances.set(
                            index,
                            randomInstance(0, allServe, random).toBuilder()
                                    .id(instances.get(index).id())
                                    .host(instances.get(index).host())
                                    .build());
            }
            balancer.update(instances);

            assertThat(choices(balancer)).as("change %d", change).isEqualTo(choices(Balancers.of(policy, instances)));
        }
    }

    private static ServiceInstance randomInstance(int i, boolean serves, Random random) {
        return Fleet.instance("i" + i)
                .status(!serves && random.nextInt(6) == 0 ? InstanceStatus.DRAINING : InstanceStatus.UP)
                .env(random.nextInt(6) == 0 ? "test" : "prod")
                .version(random.nextBoolean() ? "1.0.0" : "2.0.0")
                .zone(random.nextBoolean() ? "a" : "b")
                .weight(100 * (random.nextInt(3) + (serves ? 1 : 0)))
                .metadata("tier", random.nextInt(3) == 0 ? "gold" : "iron")
                .build();
    }

    private static List<String> choices(LoadBalancer balancer) {
        List<String> choices = new ArrayList<>();
        for (int key = 0; key < 30; key++) {
            RequestContext.Attributes keyedRequest = RequestContext.keyed("k" + key);
            RequestContext request = switch (key % 3) {
                case 0 -> keyedRequest;
                case 1 -> keyedRequest.and("canary", "yes");
                default -> keyedRequest.and("zone", "a");
            };
            try {
                choices.add(balancer.choose(request).toString());
            } catch (NoInstanceException e) {
                choices.add("none");
            }
        }
        return choices;
    }

    @Test
    void compilesOnlyPoolsWithChangedInstance() {
        List<String> compiledPools = new ArrayList<>();
        Strategy recordingStrategy = new Strategy() {
            @Override
            public String name() {
                return "counted";
            }

            @Override
            public Picker compile(Candidates candidates) {
                compiledPools.add(candidates.size() + " of "
                        + candidates.list().get(0).instance().version());
                return request -> candidates.list().get(0);
            }
        };
        ServiceInstance v1Instance = Fleet.instance("a").version("1.0.0").build();
        ServiceInstance v2Instance = Fleet.instance("b").version("2.0.0").build();
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .strategy(recordingStrategy)
                        .route(Route.when(attribute("v").is("1")).to(Subset.version("1.x")))
                        .route(Route.when(attribute("v").is("2")).to(Subset.version("2.x"))),
                List.of(v1Instance, v2Instance));
        compiledPools.clear();

        balancer.update(
                List.of(v1Instance, v2Instance.toBuilder().metadata("x", "y").build()));

        assertThat(compiledPools).containsExactly("1 of 2.0.0", "2 of 1.0.0");
    }
}
