package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rule documents together with the load balancer that applies them. */
class RuleRoutingTest {
    private static final String SAMPLE = "good/sample.yaml";
    private static final String ISTIO = "istio/good/user-service.yaml";
    private static final RequestContext CANARY = RequestContext.of("X-Canary", "true");

    @ParameterizedTest
    @ValueSource(strings = {SAMPLE, ISTIO})
    void routesToNewVersionByHeader(String example) {
        LoadBalancer balancer = balancer(example, "1.4.0", "1.4.0", "2.0.0");

        assertThat(IntStream.range(0, 100).mapToObj(i -> balancer.choose(CANARY).version()))
                .containsOnly("2.0.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {SAMPLE, ISTIO})
    void splitsThousandCallsExactlyNinetyToTen(String example) {
        LoadBalancer balancer = balancer(example, "1.4.0", "1.4.0", "2.0.0");
        IntStream.range(0, 17).forEach(i -> balancer.choose(RequestContext.empty()));

        assertThat(shares(balancer, 1_000)).isEqualTo(Map.of("1.4.0", 900, "2.0.0", 100));
    }

    @Test
    void treatsQueryParameterWithoutValueAsEmpty() {
        LoadBalancer nativeBalancer = balancer("good/flag-query.yaml", "2.0.0", "3.0.0");
        LoadBalancer istioBalancer = balancer("istio/good/flag-query.yaml", "2.0.0", "3.0.0");

        for (int i = 0; i < 20; i++) {
            assertThat(nativeBalancer.choose(RequestContext.of("?debug", "")).version())
                    .isEqualTo("2.0.0");
            assertThat(nativeBalancer.choose(RequestContext.of("?trace", "")).version())
                    .isEqualTo("3.0.0");
            assertThat(istioBalancer.choose(RequestContext.of("?debug", "")).version())
                    .isEqualTo("2.0.0");
        }
        RequestContext flag = RequestContext.of("x-flag", "");
        assertThatThrownBy(() -> istioBalancer.choose(flag)).isInstanceOf(NoInstanceException.class);
        assertThat(istioBalancer.choose(RequestContext.of("x-flag", "1"))).isNotNull();
    }

    @Test
    void nativeRoutesFallBack() {
        LoadBalancer balancer = balancer(SAMPLE, "1.4.0");

        assertThat(balancer.choose(CANARY).version()).isEqualTo("1.4.0");
        assertThat(shares(balancer, 100)).isEqualTo(Map.of("1.4.0", 100));
    }

    @Test
    void istioRoutesFailWithoutFallback() {
        LoadBalancer balancer = balancer(ISTIO, "1.4.0");

        assertThatThrownBy(() -> balancer.choose(CANARY)).isInstanceOf(NoInstanceException.class);
    }

    @Test
    void keepsUserOnOneVersionInStickySplit() {
        LoadBalancer balancer = balancer(SAMPLE, "1.4.0", "2.0.0");
        RequestContext user = RequestContext.of("user-id", "u-4711");
        String firstVersion = String.valueOf(balancer.choose(user).version());

        assertThat(IntStream.range(0, 100).mapToObj(i -> balancer.choose(user).version()))
                .containsOnly(firstVersion);
    }

    @Test
    void failsWithReasonIfNoIstioRouteMatches() {
        String text = Examples.text("istio/good/everything.yaml");
        LoadBalancer balancer = LoadBalancer.of("user-service");
        balancer.update(instances("v1"));
        balancer.setPolicy(
                Examples.policy(RuleDocument.parse(text, "x", CallerIdentity.ofZone("eu-1a")), "user-service"));

        assertThatThrownBy(() -> balancer.choose(RequestContext.of(":path", "/other")))
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("route 3");
    }

    @Test
    void newRulesDoNotAffectCallsInFlight() {
        LoadBalancer balancer = balancer(SAMPLE, "1.4.0", "2.0.0");
        var call = balancer.select(CANARY);

        balancer.setPolicy(Examples.policy(
                RuleDocument.parse("services: {user-service: {routes: [{to: {version: 1.x}}]}}", "x"), "user-service"));

        call.complete(Outcome.SUCCESS);
        assertThat(call.instance().version()).isEqualTo("2.0.0");
        assertThat(balancer.choose(CANARY).version()).isEqualTo("1.4.0");
    }

    private static LoadBalancer balancer(String example, String... versions) {
        LoadBalancer balancer = LoadBalancer.builder("user-service")
                .randomness(Randomness.seeded(1))
                .policy(Examples.policy(RuleDocument.parse(Examples.text(example), example), "user-service"))
                .build();
        balancer.update(instances(versions));
        return balancer;
    }

    private static List<ServiceInstance> instances(String... versions) {
        return IntStream.range(0, versions.length)
                .mapToObj(i -> ServiceInstance.named("user-service")
                        .host("10.0.0." + (i + 1))
                        .port(8080)
                        .env("prod")
                        .version(versions[i])
                        .build())
                .toList();
    }

    private static Map<String, Integer> shares(LoadBalancer balancer, int calls) {
        Map<String, Integer> shares = new HashMap<>();
        for (int i = 0; i < calls; i++) {
            shares.merge(String.valueOf(balancer.choose(RequestContext.empty()).version()), 1, Integer::sum);
        }
        return shares;
    }
}
