package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static io.rollcall.loadbalancer.route.Subset.env;
import static io.rollcall.loadbalancer.route.Subset.version;
import static io.rollcall.loadbalancer.route.Subset.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.Explanation.Stage;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainTest {
    private final VirtualTime time = new VirtualTime();
    private final LoadBalancer balancer = LoadBalancer.builder("user-service")
            .randomness(Randomness.seeded(1))
            .clock(time)
            .policy(ServicePolicy.builder()
                    .strategy(Strategies.peakEwma())
                    .require(env("prod"))
                    .prefer(zone("eu-1a"))
                    .route(Route.when(attribute("x-canary").is("true")).to(version("2.x")))
                    .build())
            .build();

    private static ServiceInstance user(int i) {
        return ServiceInstance.named("user-service")
                .id("u-" + i)
                .host("10.0.0." + i)
                .port(8080)
                .env("prod")
                .version(i <= 4 ? "1.4.0" : "2.0.0")
                .zone("eu-1a")
                .status(i == 6 ? InstanceStatus.DRAINING : InstanceStatus.UP)
                .build();
    }

    private Explanation explain() {
        List<ServiceInstance> instances =
                IntStream.rangeClosed(1, 6).mapToObj(ExplainTest::user).toList();
        balancer.update(ServiceSnapshot.of("user-service", 41, instances, Source.PUSH, time));
        Selection call = balancer.select(RequestContext.of("x-canary", "true"));
        time.advance(Duration.ofMillis(800));
        call.succeeded();
        return balancer.explain(RequestContext.of("x-canary", "true"));
    }

    @Test
    void listsExcludedInstancesAndReasonsPerStage() {
        Explanation explanation = explain();

        assertThat(explanation.instances()).isEqualTo(6);
        assertThat(explanation.revision()).isEqualTo(41);
        assertThat(explanation.age()).isEqualTo(Duration.ofMillis(800));
        assertThat(explanation.strategy()).isEqualTo("peak-ewma");
        assertThat(explanation.choice())
                .isNotNull()
                .extracting(ServiceInstance::id)
                .isEqualTo("u-5");
        assertThat(explanation.stages())
                .extracting(Stage::instancesIn)
                .startsWith(6)
                .isSortedAccordingTo((a, b) -> b - a);
        Stage route = findStage(explanation, "route 1");
        assertThat(route.instancesOut()).isEqualTo(2);
        assertThat(route.exclusions())
                .hasSize(4)
                .allMatch(exclusion -> exclusion.reason().equals("version 1.4.0"));
        assertThat(findStage(explanation, "eligible").exclusions())
                .singleElement()
                .satisfies(exclusion -> assertThat(exclusion).hasToString("Exclusion[instance=u-6, reason=DRAINING]"));
    }

    private static Stage findStage(Explanation explanation, String name) {
        return explanation.stages().stream()
                .filter(stage -> stage.name().startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void formatsExplanationAsText() {
        List<String> lines = explain().toString().lines().toList();

        assertThat(lines.get(0)).isEqualTo("user-service: 6 instances at revision 41 (push, 0.8 s old)");
        assertThat(lines)
                .anyMatch(line -> line.matches(
                        "  route 1 \"x-canary is true\" → version 2.x +6 → 2   left out: 4 × version 1.4.0"))
                .anyMatch(line -> line.matches("  eligible: .* 2 → 1   left out: u-6 DRAINING"))
                .anyMatch(line -> line.matches("  zone eu-1a preferred +1 → 1"))
                .anyMatch(line -> line.matches("  peak-ewma: u-5 .*cost 800.0 ms, 0 in flight.*"));
        assertThat(lines.get(lines.size() - 1)).isEqualTo("→ u-5 10.0.0.5:8080");
    }

    @Test
    void explainsWhyThereIsNoInstance() {
        Explanation explanation = balancer.explain(RequestContext.empty());

        assertThat(explanation.choice()).isNull();
        assertThat(explanation.toString())
                .startsWith("user-service: 0 instances")
                .endsWith("→ no instance");
    }

    @Test
    void listsUnconfirmedInstances() {
        List<ServiceInstance> instances =
                IntStream.rangeClosed(1, 6).mapToObj(ExplainTest::user).toList();
        UnconfirmedInstances unconfirmed =
                new UnconfirmedInstances(Set.of("u-1", "u-2", "u-3", "u-4"), Set.of("u-5"), Set.of("u-7"));
        balancer.update(ServiceSnapshot.of("user-service", 41, instances, Source.PUSH, time)
                .withUnconfirmed(unconfirmed));

        Explanation explanation = balancer.explain(RequestContext.empty());

        assertThat(explanation.unconfirmed()).isEqualTo(unconfirmed);
        assertThat(explanation.toString().lines().skip(1).limit(3))
                .containsExactly(
                        "  retained: 4 instances missing from the registry, still called (u-1, u-2, u-3 and 1 more)",
                        "  suspect: 1 instance listed with an overdue lease (u-5)",
                        "  dropped: 1 instance unconfirmed and refusing connections (u-7)");
        assertThat(explanation.toJson())
                .contains("\"retained\":[\"u-1\",\"u-2\",\"u-3\",\"u-4\"],\"suspects\":[\"u-5\"],\"dropped\":[\"u-7\"]")
                .contains("\"instancesIn\":", "\"instancesOut\":", "\"exclusions\":", "\"stats\":");
    }

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "smooth-weighted-round-robin"})
    void explainDoesNotAdvanceStrategy(String strategy) {
        for (List<ServiceInstance> fleet : List.of(Fleet.of(2), Fleet.weights(2, 1))) {
            assertExplainPredictsNextChoice(
                    Balancers.of(ServicePolicy.builder().strategy(strategy), fleet), fleet.size());
        }
    }

    @Test
    void explainDoesNotAdvanceSplitRoute() {
        Route evenSplit = Route.split().add(1, version("1.x")).add(1, version("2.x"));
        List<ServiceInstance> fleet = List.of(
                Fleet.instance("old").version("1.0.0").build(),
                Fleet.instance("new").version("2.0.0").build());

        assertExplainPredictsNextChoice(Balancers.of(ServicePolicy.builder().route(evenSplit), fleet), 2);
    }

    @Test
    void explainDoesNotAdvanceZoneRotation() {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.inZone("a", 2));
        fleet.addAll(Fleet.inZone("b", 6));
        LoadBalancer zoneBalancer =
                Balancers.of(ServicePolicy.builder().strategy("round-robin").locality(Locality.ofZone("a")), fleet);

        ServiceInstance lastChoice = zoneBalancer.choose();
        for (int i = 0; i < 100; i++) {
            zoneBalancer.explain(RequestContext.empty());
            ServiceInstance nextChoice = zoneBalancer.choose();
            if ("a".equals(nextChoice.zone())) {
                assertThat(nextChoice).isNotEqualTo(lastChoice);
                lastChoice = nextChoice;
            }
        }
        assertThat(lastChoice.zone()).isEqualTo("a");
    }

    private static void assertExplainPredictsNextChoice(LoadBalancer balancer, int instances) {
        Set<ServiceInstance> choices = new HashSet<>();
        for (int i = 0; i < 6; i++) {
            ServiceInstance explainedChoice =
                    balancer.explain(RequestContext.empty()).choice();
            ServiceInstance nextChoice = balancer.choose();
            assertThat(explainedChoice).isEqualTo(nextChoice);
            choices.add(nextChoice);
        }
        assertThat(choices).hasSize(instances);
    }
}
