package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.InternalPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.ServiceInstance;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests documents that modify existing policies, and documents that are given as maps and lists. */
class DocumentsOverPoliciesTest {
    private static final ServicePolicy BASE = ServicePolicy.builder()
            .strategy("random")
            .require(Subset.env("prod"))
            .laneHeader("x-lane")
            .timeout(Duration.ofSeconds(3))
            .attemptTimeout(Duration.ofSeconds(1))
            .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(5))
            .retry(retry -> retry.attempts(5).budget(0.1))
            .outlierDetection(detection -> detection.slowness(false).maxEjected(0.2))
            .build();

    private static final Set<String> REPLACED_BY_ISTIO = Set.of(
            "strategy",
            "hashKey",
            "routes",
            "preferred",
            "outlierDetection",
            "drainingAsLastResort",
            "slowStart",
            "loadWeights",
            "locality",
            "instancesPerCaller",
            "hedging");

    /** Returns the accessors of the options. A new option counts as inherited until it is listed as replaced. */
    static Stream<Method> inheritedOptions() {
        return Stream.of(ServicePolicy.class.getDeclaredMethods())
                .filter(method -> method.getModifiers() == Modifier.PUBLIC && method.getParameterCount() == 0)
                .filter(method -> !Set.of("toBuilder", "hashCode", "toString").contains(method.getName()))
                .filter(method -> !REPLACED_BY_ISTIO.contains(method.getName()));
    }

    @ParameterizedTest
    @MethodSource("inheritedOptions")
    void istioDocumentInheritsEveryOptionThatItDoesNotReplace(Method option) throws ReflectiveOperationException {
        ServicePolicy policy =
                parseOverBase("{apiVersion: networking.istio.io/v1, kind: DestinationRule, spec: {host: users}}");

        assertThat(option.invoke(BASE))
                .as("Set %s in BASE, or add it to REPLACED_BY_ISTIO", option.getName())
                .isNotEqualTo(option.invoke(ServicePolicy.defaults()));
        assertThat(option.invoke(policy))
                .as("Copy %s in Documents.addIstioService", option.getName())
                .isEqualTo(option.invoke(BASE));
    }

    @Test
    void overridesOnlyPolicyFieldsSetInDocument() {
        ServicePolicy policy =
                parseOverBase("services: {users: {retry: {budget: 0.3}, outlierDetection: {maxEjected: 0.3}}}");

        assertThat(policy.strategy().name()).isEqualTo("random");
        assertThat(policy.required()).hasToString("[env prod]");
        assertThat(policy.retry().attempts()).isEqualTo(5);
        assertThat(policy.retry().budget()).isEqualTo(0.3);
        assertThat(policy.outlierDetection().slowness()).isFalse();
        assertThat(policy.outlierDetection().maxEjected()).isEqualTo(0.3);
    }

    @Test
    void replacesRequirementsAndRoutes() {
        ServicePolicy policy =
                parseOverBase("services: {users: {require: {env: test}, routes: [{to: {version: 1.x}}]}}");

        assertThat(policy.required()).hasToString("[env test]");
        assertThat(policy.routes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            name: plain;                                             PT3S;  PT1S
            retries: {attempts: 1};                                  PT3S;  PT1S
            retries: {attempts: 1, perTryTimeout: 2s};               PT3S;  PT2S
            retries: {attempts: 1, perTryTimeout: 30s};              PT30S; PT30S
            timeout: 30s;                                            PT30S;
            timeout: 30s, retries: {attempts: 1, perTryTimeout: 2s}; PT30S; PT2S
            """)
    void istioDocumentInheritsLimitsThatItDoesNotSet(
            String settings, Duration timeout, @Nullable Duration attemptTimeout) {
        ServicePolicy policy = parseOverBase("""
                apiVersion: networking.istio.io/v1
                kind: VirtualService
                spec: {hosts: [users], http: [{%s, route: [{destination: {host: users}}]}]}
                """.formatted(settings));

        assertThat(policy.timeout()).isEqualTo(timeout);
        assertThat(policy.attemptTimeout()).isEqualTo(attemptTimeout);
        assertThat(policy.bulkhead()).isEqualTo(BASE.bulkhead());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            DestinationRule; host: users;                                                                        5
            VirtualService;  hosts: [users], http: [{ROUTE}];                                                    5
            VirtualService;  hosts: [users], http: [{retries: {attempts: 0}, ROUTE}];                            1
            VirtualService;  hosts: [users], http: [{retries: {attempts: 1}, ROUTE}];                            2
            VirtualService;  hosts: [users], http: [{match: [{uri: {exact: /a}}], retries: {attempts: 2}, ROUTE}, {ROUTE}]; 3
            """)
    void istioDocumentInheritsRetrySettingsThatItDoesNotSet(String kind, String spec, int attempts) {
        ServicePolicy policy = parseOverBase("{apiVersion: networking.istio.io/v1, kind: %s, spec: {%s}}"
                .formatted(kind, spec.replace("ROUTE", "route: [{destination: {host: users}}]")));

        assertThat(policy.retry())
                .isEqualTo(BASE.retry().toBuilder().attempts(attempts).build());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            strategy: random;                                                                          true
            require: {env: test};                                                                      false
            routes: [{to: {zone: b}}];                                                                 true
            routes: [{to: {zone: b}, strict: true}];                                                   false
            routes: [{to: {zone: b}, orElse: [{zone: a}], strict: true}];                              true
            routes: [{when: {x: y}, to: {zone: b}, strict: true}];                                     true
            routes: [{when: {x: y}, to: {zone: a}}, {to: {zone: b}, strict: true}];                    true
            routes: [{to: {zone: {sameAs: x}}, strict: true}];                                         true
            routes: [{split: [{weight: 0, to: {zone: a}}, {weight: 1, to: {zone: b}}], strict: true}]; false
            """)
    void allowsInstanceThatSomeRequestCanReach(String settings, boolean isAllowed) {
        ServiceInstance instance = ServiceInstance.named("users")
                .host("10.0.0.1")
                .port(80)
                .env("prod")
                .zone("a")
                .build();

        assertThat(InternalPolicy.allows(parseOverBase("services: {users: {" + settings + "}}"), instance))
                .isEqualTo(isAllowed);
    }

    @Test
    void readsServicePolicyFromMapsAndLists() {
        Map<String, ?> service = Map.of(
                "strategy",
                "round-robin",
                "outlierDetection",
                Map.of("maxEjected", 0.25),
                "drainingAsLastResort",
                false,
                "require",
                Map.of("version", "2.x", "label", "null"),
                "retry",
                Map.of("attempts", "4", "onStatus", List.of(503)),
                "timeout",
                "PT2S");

        ServicePolicy policy =
                RuleDocument.policy(service, "settings", CallerIdentity.unknown(), ServicePolicy.defaults());

        assertThat(policy.strategy().name()).isEqualTo("round-robin");
        assertThat(policy.outlierDetection().maxEjected()).isEqualTo(0.25);
        assertThat(policy.drainingAsLastResort()).isFalse();
        assertThat(policy.required().get(0).toString()).contains("version 2.x").contains("label null");
        assertThat(policy.retry().attempts()).isEqualTo(4);
    }

    @Test
    void reportsProblemsInMapsWithoutLineNumbers() {
        Map<String, ?> service = Map.of("retry", Map.of("attempts", "none"));

        assertThatThrownBy(() ->
                        RuleDocument.policy(service, "settings", CallerIdentity.unknown(), ServicePolicy.defaults()))
                .hasMessage("settings: retry.attempts: \"none\" (expected: an integer from 1 to 100)");
    }

    private static ServicePolicy parseOverBase(String text) {
        return policy(RuleDocument.parse(text, "rules.yaml", CallerIdentity.unknown(), name -> BASE));
    }

    private static ServicePolicy policy(RuleDocument document) {
        return Objects.requireNonNull(document.policies().get("users"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {env: prod, zone: a}; {zone: b};        [env prod, zone b]
            {env: prod};          any;              [any instance]
            {env: prod};          [any, {zone: b}]; [any instance, zone b]
            any;                  {zone: b};        [any instance, zone b]
            """)
    void mergesRequirementsByKey(String baseRequirement, String override, String expected) {
        ServicePolicy base = parseOverBase("services: {users: {require: " + baseRequirement + "}}");

        RuleDocument document = RuleDocument.parse(
                "services: {users: {require: " + override + "}}", "rules.yaml", CallerIdentity.unknown(), name -> base);

        assertThat(policy(document).required()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {shard: {in: [a, b]}};    true;  true
            {shard: [a, b]};          true;  true
            {shard: {present: true}}; true;  true
            {zone: a};                true;  true
            {shard: b};               false; true
            {shard: {absent: true}};  false; true
            {shard: {sameAs: other}}; false; false
            any;                      false; false
            [any, {shard: b}];        false; false
            {any: true};              false; false
            {any: true, zone: a};     false; false
            {any: {is: true}};        true;  true
            """)
    void keepsInheritedShardUnlessItIsLifted(String override, boolean keepsPlainSameAs, boolean keepsLookup) {
        Subset.Entry shard = Subset.metadata("shard");

        assertThat(isInherited(shard.sameAs("x-shard"), override)).isEqualTo(keepsPlainSameAs);
        assertThat(isInherited(shard.sameAs("x-tenant", tenant -> "a"), override))
                .isEqualTo(keepsLookup);
    }

    private static boolean isInherited(Subset subset, String override) {
        ServicePolicy base = ServicePolicy.builder().require(subset).build();
        RuleDocument document = RuleDocument.parse(
                "services: {users: {require: " + override + "}}", "rules.yaml", CallerIdentity.unknown(), name -> base);
        return policy(document).required().contains(subset);
    }

    @Test
    void rejectsAnyThatIsFalse() {
        assertThatThrownBy(() -> parseOverBase("services: {users: {require: {any: false}}}"))
                .hasMessageContainingAll("require.any", "true, or omit the key");
    }
}
