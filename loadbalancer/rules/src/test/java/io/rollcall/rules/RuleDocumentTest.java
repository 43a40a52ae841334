package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.Bulkhead;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how Rollcall's native rule format is converted to policies. */
class RuleDocumentTest {

    @Test
    void readsSample() {
        RuleDocument document = RuleDocument.load(Path.of("src/test/resources/good/sample.yaml"));

        assertThat(document.describe()).isEqualTo("""
                user-service: least-request, only env prod
                  route 1 "x-canary is true" → version 2.x
                  route 2 → 90 × version 1.x, 10 × version 2.x, sticky by user-id
                """);
    }

    @Test
    void readsJsonLikeYaml() {
        assertThat(parseExample("good/sample.json").describe()).isEqualTo("""
                user-service: least-request, only env prod
                  route 1 "x-canary is true and path begins with /users/" → version 2.x
                  route 2 → 90 × version 1.x, 10 × version 2.x, sticky by user-id
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"good/everything.yaml", "istio/good/everything.yaml"})
    void producesEqualPoliciesForSameDocument(String name) {
        CallerIdentity caller = CallerIdentity.ofZone("eu-1a");

        assertThat(RuleDocument.parse(Examples.text(name), name, caller).policies())
                .isEqualTo(RuleDocument.parse(Examples.text(name), name, caller).policies());
    }

    @Test
    void readsEveryKindOfConditionAndDestination() {
        assertThat(parseExample("good/everything.yaml").describe())
                .contains(
                        "user-service: least-request by ?user, lanes by x-lane, only env prod and tier in [gold,"
                                + " silver], only region present, only retired absent, rather zone eu-1a, rather version in [1.4.0, 1.4.1]",
                        "x-canary is true and method is in [GET, HEAD] and path begins with /users/ and query debug is"
                                + " present and method is not in [a, b] and x-client matches web-\\d+ and x-internal is"
                                + " absent and x-tier is in [gold, silver]",
                        "→ version >=2 <3 and track canary, or else version 2.x, or else any instance, strict",
                        "route 2 \"x-user is alice or x-user is bob\" → any instance",
                        "→ 0 × version 3.x, 90 × version v1, 10 × version 2, sticky by x-user");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "peak-ewma",
                "{name: peak-ewma, decay: 5s, initial: 10ms, choices: 3}",
                "{name: ring-hash, minPoints: 10000, boundedLoad: 1.25}",
                "{name: ring-hash, minPoints: 10, maxPoints: 20}",
                "{name: maglev, tableSize: 10007, boundedLoad: 2}",
                "{name: rendezvous, boundedLoad: 1.5}",
                "{name: smooth-weighted-round-robin}"
            })
    void readsStrategyByNameWithOptions(String strategy) {
        String text = "services: {a: {strategy: " + strategy + "}}";
        String name = strategy.replaceAll("\\{name: ([a-z-]+).*", "$1");

        assertThat(Examples.policy(RuleDocument.parse(text, "x"), "a")
                        .strategy()
                        .name())
                .isEqualTo(name);
        assertThat(Schema.errors(text)).isEmpty();
    }

    @Test
    void readsAllOutlierDetectionFields() {
        OutlierDetection rules = policy("good/everything.yaml", "user-service").outlierDetection();

        assertThat(rules)
                .usingRecursiveComparison()
                .isEqualTo(OutlierDetection.builder()
                        .slowness(false)
                        .maxEjection(Duration.ofMinutes(2))
                        .maxEjected(0.25)
                        .build());
    }

    @Test
    void readsRemainingPolicyFields() {
        ServicePolicy policy = policy("good/everything.yaml", "user-service");

        assertThat(policy.drainingAsLastResort()).isFalse();
        assertThat(policy.loadWeights()).isEqualTo(LoadWeights.by("named_metrics.queue"));
        assertThat(policy.slowStart())
                .isEqualTo(SlowStart.builder()
                        .window(Duration.ofSeconds(90))
                        .aggression(1.5)
                        .minShare(0.05)
                        .build());
        assertThat(policy.locality())
                .isEqualTo(Locality.builder()
                        .zone("eu-1a")
                        .minInstances(3)
                        .fallback("eu-1b", "eu-1c")
                        .build());
        assertThat(policy.instancesPerCaller()).isEqualTo(InstancesPerCaller.of(20, "order-7"));
        assertThat(policy.hedging().percentile()).isEqualTo(0.95);
        assertThat(policy.timeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(policy.attemptTimeout()).isEqualTo(Duration.ofMillis(300));
        assertThat(policy.bulkhead())
                .isEqualTo(Bulkhead.builder()
                        .maxConcurrentCalls(50)
                        .maxQueuedCalls(0)
                        .build());
        assertThat(policy.retry())
                .usingRecursiveComparison()
                .isEqualTo(RetryPolicy.builder()
                        .attempts(4)
                        .budget(0.1)
                        .minPerSecond(5)
                        .onStatus(429, 503)
                        .onTimeout(false)
                        .nonIdempotentOnTooManyRequests(true)
                        .backoff(Duration.ofMillis(40), Duration.ofSeconds(1))
                        .maxRetryAfter(Duration.ofMillis(500))
                        .build());
    }

    @Test
    void defaultsMaxBackoffToTenTimesInitialBackoff() {
        RetryPolicy retry = Examples.policy(
                        RuleDocument.parse(
                                "services: {a: {retry: {backoff: {base: 40ms}}}}", "x", CallerIdentity.unknown()),
                        "a")
                .retry();

        assertThat(retry.backoffBase()).isEqualTo(Duration.ofMillis(40));
        assertThat(retry.backoffMax()).isEqualTo(Duration.ofMillis(400));
    }

    @Test
    void disablesFeaturesSetToOff() {
        ServicePolicy policy = policy("good/everything.yaml", "order-service");

        assertThat(policy.outlierDetection()).isSameAs(OutlierDetection.disabled());
        assertThat(policy.retry().attempts()).isEqualTo(1);
        assertThat(policy.slowStart()).isEqualTo(SlowStart.over(Duration.ofSeconds(30)));
        assertThat(policy.hedging()).usingRecursiveComparison().isEqualTo(Hedging.after(Duration.ofMillis(50)));
    }

    @Test
    void usesApiDefaultsForOmittedFields() {
        ServicePolicy policy = Examples.policy(RuleDocument.parse("services: {a: {}}", "x"), "a");

        assertThat(policy).usingRecursiveComparison().isEqualTo(ServicePolicy.defaults());
    }

    @Test
    void supportsYamlAnchors() {
        assertThat(policy("good/anchors.yaml", "b").required()).hasToString("[env prod]");
        assertThat(policy("good/anchors.yaml", "b").outlierDetection().maxEjection())
                .hasSeconds(20);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "{require: }", "{require: {env: }}", "{<<: {timeout: 1s}}", "{require: {<<: {env: prod}}}"})
    void rejectsBlankValueAndMergeKeyInsteadOfDroppingRestriction(String policy) {
        assertThatThrownBy(() -> RuleDocument.parse("services:\n  a: " + policy, "x"))
                .hasMessageStartingWith("x:2:");
    }

    @Test
    void substitutesZoneAndNameOfCaller() {
        ServicePolicy policy = Examples.policy(
                RuleDocument.parse(
                        "services: {a: {locality: {}, instancesPerCaller: {size: 3}}}",
                        "x",
                        CallerIdentity.ofZone("eu-1a").named("order-7")),
                "a");

        assertThat(policy.locality()).isEqualTo(Locality.ofZone("eu-1a"));
        assertThat(policy.instancesPerCaller()).isEqualTo(InstancesPerCaller.of(3, "order-7"));
    }

    @Test
    void producesNoRulesWithoutServices() {
        assertThat(parseExample("good/nothing.yaml").policies()).isEmpty();
    }

    @Test
    void reportsNameOfMissingFile() {
        Path file = Path.of("no/such.yaml");

        assertThatThrownBy(() -> RuleDocument.load(file))
                .isInstanceOf(RuleException.class)
                .hasMessageStartingWith(file + ": cannot be read: ");
    }

    @Test
    void listsAllProblemsInCompilerFormat() {
        assertThatThrownBy(() -> RuleDocument.parse(Examples.text("bad/several-problems.yaml"), "rules.yaml"))
                .hasMessageStartingWith("3 problems, no rule was accepted:\n"
                        + "rules.yaml:2:21: services.user-service.retry.attempts: 0 (expected:");
    }

    private static RuleDocument parseExample(String example) {
        return RuleDocument.parse(Examples.text(example), example);
    }

    private static ServicePolicy policy(String example, String service) {
        return Examples.policy(parseExample(example), service);
    }
}
