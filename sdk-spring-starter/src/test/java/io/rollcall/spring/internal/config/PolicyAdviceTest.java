package io.rollcall.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

/** Follows the advice of each warning about a policy, in an application whose calls must stay in a shard. */
class PolicyAdviceTest {
    private static final String ORDERS = "rollcall.services.orders.";
    private static final Subset TENANT_SHARD = Subset.metadata("shard").sameAs("x-tenant", tenant -> "a");

    private final List<String> warnings = new ArrayList<>();
    private final MockEnvironment environment = new MockEnvironment();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall.defaults.require           | this service's require.env | require.env         | eu   | eu
            rollcall.defaults.require           | require.env.present=true   | require.env.present | true | eu us
            rollcall.services.orders.require    | this service's require.env | require.env         | eu   | eu
            rollcall.services.orders.require    | require.env.present=true   | require.env.present | true | eu us
            rollcall.services.orders.require[0] | this service's require.env | require.env         | eu   | eu
            rollcall.services.orders.require[0] | require.env.present=true   | require.env.present | true | eu us
            """)
    void adviceOnEnvironmentsKeepsShard(String shardKey, String advice, String key, String value, String reached) {
        environment.setProperty(shardKey + ".named", "tenantShard");

        assertThat(followAdvice(advice, ORDERS + key, value, fleet("env", "eu", "us")))
                .containsOnly(inShardA(reached));
    }

    @Test
    void adviceOnEnvironmentsKeepsInstancesWithoutEnvironment() {
        List<ServiceInstance> fleet = fleet("env", "eu", "us", "none");

        assertThat(followAdvice("require.any=true", ORDERS + "require.any", "true", fleet))
                .hasSameSizeAs(fleet);
    }

    @ParameterizedTest
    @CsvSource({"rollcall.lanes.header, rollcall.lanes.header", "lane-header, " + ORDERS + "lane-header"})
    void adviceOnLanesKeepsShard(String advice, String key) {
        environment.setProperty("rollcall.defaults.require.named", "tenantShard");

        List<ServiceInstance> lanes = new ArrayList<>(fleet("lane", "none", "pr-1"));
        for (int port = 1; port <= 2; port++) { // The lane must outnumber the shared instances to get calls.
            lanes.add(lanes.get(lanes.size() - 1).toBuilder()
                    .id("preview-" + port)
                    .port(port)
                    .build());
        }

        assertThat(followAdvice(advice, key, "x-lane", lanes)).containsOnly("a-none");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1.4.0 1.5.0 | narrow one        | split[0].to.version | 1.4.x
            1.4.0 2.0.0 | correct the route | split[1].to.version | 2.x
            """)
    void adviceOnSplitsKeepsShard(String versions, String advice, String key, String value) {
        environment
                .withProperty("rollcall.defaults.require.named", "tenantShard")
                .withProperty(ORDERS + "routes[0].split[0].weight", "90")
                .withProperty(ORDERS + "routes[0].split[0].to.version", "1.x")
                .withProperty(ORDERS + "routes[0].split[1].weight", "10")
                .withProperty(ORDERS + "routes[0].split[1].to.version", "1.5.x");

        assertThat(followAdvice(advice, ORDERS + "routes[0]." + key, value, fleet("version", versions.split(" "))))
                .containsOnly(inShardA(versions));
    }

    /** Sets the property that a warning advises, and returns the ids of the instances that then get calls. */
    private List<String> followAdvice(String advice, String key, String value, List<ServiceInstance> fleet) {
        startBalancer(fleet);
        assertThat(warnings).singleElement().asString().contains(advice);
        warnings.clear();

        environment.setProperty(key, value);
        LoadBalancer balancer = startBalancer(fleet);
        assertThat(warnings).isEmpty();
        return Stream.generate(() ->
                        balancer.choose(RequestContext.of("x-tenant", "acme")).id())
                .limit(200)
                .distinct()
                .toList();
    }

    private LoadBalancer startBalancer(List<ServiceInstance> fleet) {
        environment.setProperty("rollcall.defaults.strategy", "round-robin");
        ServicePolicies policies = ConfiguredPolicies.of(
                        ShorthandBindHandler.bind(Binder.get(environment)),
                        Map.of(),
                        Map.of("tenantShard", TENANT_SHARD))
                .policies();
        LoadBalancer balancer = LoadBalancer.builder("orders")
                .policy(policies.forService("orders"))
                .warningLog(warnings::add)
                .build();
        balancer.update(fleet);
        balancer.tick();
        return balancer;
    }

    /** Returns an instance for each value, in each of two shards. The value {@code none} omits the entry. */
    private static List<ServiceInstance> fleet(String key, String... values) {
        List<ServiceInstance> fleet = new ArrayList<>();
        for (String shard : List.of("a", "b")) {
            for (String value : values) {
                ServiceInstance.Builder instance = ServiceInstance.named("orders")
                        .id(shard + "-" + value)
                        .host("127.0.0.1")
                        .port(1 + fleet.size())
                        .metadata("shard", shard);
                fleet.add((value.equals("none") ? instance : instance.metadata(key, value)).build());
            }
        }
        return fleet;
    }

    private static String[] inShardA(String values) {
        return Stream.of(values.split(" ")).map(value -> "a-" + value).toArray(String[]::new);
    }
}
