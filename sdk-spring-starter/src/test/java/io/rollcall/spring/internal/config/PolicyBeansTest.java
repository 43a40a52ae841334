package io.rollcall.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallBuilderCustomizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.mock.env.MockEnvironment;

/** Tests how customizer, subset and strategy beans combine with the properties and a rule file. */
class PolicyBeansTest {
    private static final Subset TENANT_SHARD = Subset.metadata("shard").sameAs("x-tenant", tenant -> "a");
    private static final Subset OLDEST = Subset.first("oldest", Comparator.comparing(ServiceInstance::registeredAt));
    private static final String RULES = """
            services: {in-file: {strategy: random, require: {version: 2.x}}}
            ---
            apiVersion: networking.istio.io/v1
            kind: DestinationRule
            spec: {host: in-istio}
            """;

    @TempDir
    private Path folder;

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final MockEnvironment environment = new MockEnvironment();

    private record Custom(String name) implements Strategy {
        @Override
        public Picker compile(Candidates candidates) {
            return Strategies.random().compile(candidates);
        }
    }

    private ServicePolicies createPolicies(String rules) throws IOException {
        environment.setProperty(
                "rollcall.rules",
                Files.writeString(folder.resolve("rules.yaml"), rules).toString());
        RollcallBuilder builder = Rollcall.builder();
        try (PolicyManager manager = new PolicyManager(
                ShorthandBindHandler.bind(Binder.get(environment)), new DefaultResourceLoader(), beans)) {
            manager.applyTo(builder);
        }
        return builder.policies();
    }

    private static void assertRequires(ServicePolicy policy, String subsets) {
        assertThat(policy.required()).map(Subset::toString).containsExactlyInAnyOrder(subsets.split(", "));
    }

    private static Arguments row(String name, RollcallBuilderCustomizer customizer, String required, int seconds) {
        return arguments(Named.of(name, customizer), required, Duration.ofSeconds(seconds));
    }

    static Stream<Arguments> customizers() {
        Subset gold = Subset.metadata("tier").is("gold");
        Duration timeout = Duration.ofSeconds(5);
        return Stream.of(
                row(
                        "adds a restriction",
                        builder -> builder.defaultPolicy(policy -> policy.require(gold)),
                        "env prod, tier gold",
                        3),
                row(
                        "sets a timeout",
                        builder -> builder.defaultPolicy(policy -> policy.timeout(timeout)),
                        "env prod",
                        5),
                row(
                        "replaces with a timeout",
                        builder -> builder.defaultPolicy(
                                ServicePolicy.builder().timeout(timeout).build()),
                        "env prod",
                        3),
                row(
                        "replaces with a restriction",
                        builder -> builder.defaultPolicy(
                                ServicePolicy.builder().require(gold).build()),
                        "env prod, tier gold",
                        3),
                row(
                        "overrides the key",
                        builder -> builder.defaultPolicy(policy -> policy.replaceRequired(List.of(Subset.env("test")))),
                        "env test",
                        3),
                row(
                        "lifts the restriction",
                        builder -> builder.defaultPolicy(policy -> policy.replaceRequired(List.of(Subset.all()))),
                        "any instance",
                        3),
                row(
                        "changes the restriction",
                        builder -> builder.defaultPolicy(policy -> policy.replaceRequired(List.of(gold))),
                        "tier gold",
                        3));
    }

    @ParameterizedTest
    @MethodSource("customizers")
    void servicesBuildOnCustomizedDefault(RollcallBuilderCustomizer customizer, String required, Duration timeout)
            throws IOException {
        AtomicInteger runs = new AtomicInteger();
        beans.registerSingleton("first", (RollcallBuilderCustomizer) builder -> {
            runs.incrementAndGet();
            builder.service("in-properties", policy -> policy.hashKey("x-user"));
        });
        beans.registerSingleton("second", customizer);
        environment
                .withProperty("rollcall.defaults.require.env", "prod")
                .withProperty("rollcall.defaults.timeout", "3s")
                .withProperty("rollcall.defaults.retry.attempts", "7")
                .withProperty("rollcall.services.in-properties.strategy", "random")
                .withProperty("rollcall.services.own-timeout.timeout", "1s");

        ServicePolicies policies = createPolicies(RULES);

        assertThat(List.of("other", "in-properties", "own-timeout", "in-istio"))
                .allSatisfy(service -> assertRequires(policies.forService(service), required));
        assertRequires(policies.forService("in-file"), required + ", version 2.x");
        assertThat(List.of("in-properties", "in-file", "in-istio"))
                .allSatisfy(service ->
                        assertThat(policies.forService(service).timeout()).isEqualTo(timeout));
        assertThat(policies.forService("own-timeout").timeout()).hasSeconds(1);
        assertThat(policies.forService("in-file").retry().attempts()).isEqualTo(7);
        assertThat(policies.forService("in-properties").strategy().name()).isEqualTo("random");
        assertThat(policies.forService("in-properties").hashKey()).isEqualTo("x-user");
        assertThat(runs).hasValue(1);
    }

    static Stream<Arguments> pairsOfDocumentedLayers() throws IOException {
        List<String[]> rows = Files.readAllLines(Path.of("../docs/integrations/spring.md")).stream()
                .dropWhile(line -> !line.startsWith("| Layer |"))
                .takeWhile(line -> !line.isEmpty())
                .skip(2)
                .map(line -> line.split(" ?\\| ?"))
                .toList();
        return rows.stream()
                .flatMap(higherRow -> rows.subList(0, rows.indexOf(higherRow)).stream()
                        .map(lowerRow -> arguments(lowerRow[2], higherRow[2], higherRow[3])));
    }

    @ParameterizedTest
    @MethodSource("pairsOfDocumentedLayers")
    void higherLayerTakesPrecedence(String lowerLayer, String higherLayer, String effectOnRequire) throws IOException {
        String rules = configureLayer(higherLayer, "high") + configureLayer(lowerLayer, "low");

        ServicePolicy policy = createPolicies("services: {" + rules + "}").forService("users");

        assertThat(policy.hashKey()).isEqualTo("high");
        assertRequires(policy, effectOnRequire.equals("added") ? "env low, env high" : "env high");
    }

    /** Sets the hash key and the required environment in one layer, and returns the layer's part of the rule file. */
    private String configureLayer(String layer, String value) {
        Consumer<ServicePolicy.Builder> change = policy -> policy.hashKey(value).require(Subset.env(value));
        if (layer.equals("the rule file")) {
            return "users: {hashKey: %s, require: {env: %s}}".formatted(value, value);
        }
        if (layer.contains("`defaultPolicy(")) {
            beans.registerSingleton(value, (RollcallBuilderCustomizer) builder -> builder.defaultPolicy(change));
        } else if (layer.contains("`service(")) {
            beans.registerSingleton(value, (RollcallBuilderCustomizer) builder -> builder.service("users", change));
        } else {
            String prefix = layer.replace("`", "").replace("NAME", "users");
            environment.withProperty(prefix + ".hash-key", value).withProperty(prefix + ".require.env", value);
        }
        return "";
    }

    @Test
    void customizerResetsSettingsOfAllServices() throws IOException {
        beans.registerSingleton("reset", (RollcallBuilderCustomizer) builder -> builder.defaultPolicy(
                policy -> policy.strategy(Strategies.leastRequest()).replaceRequired(List.of())));
        environment
                .withProperty("rollcall.defaults.strategy", "random")
                .withProperty("rollcall.defaults.require.env", "prod")
                .withProperty("rollcall.services.in-properties.timeout", "1s");

        ServicePolicies policies = createPolicies("services: {in-file: {timeout: 1s}}");

        assertThat(Stream.of("other", "in-properties", "in-file").map(policies::forService))
                .allSatisfy(policy -> {
                    assertThat(policy.strategy()).isEqualTo(Strategies.leastRequest());
                    assertThat(policy.required()).isEmpty();
                });
    }

    @Test
    void configuredServiceKeepsItsPropertiesIfDefaultPolicyIsReplaced() throws IOException {
        ServicePolicy replacement =
                ServicePolicy.builder().require(Subset.all()).hashKey("x-user").build();
        beans.registerSingleton("replace", (RollcallBuilderCustomizer) builder -> builder.defaultPolicy(replacement));
        environment
                .withProperty("rollcall.defaults.require.env", "prod")
                .withProperty("rollcall.lanes.header", "x-lane");

        ServicePolicies policies = createPolicies("services: {in-file: {timeout: 1s}}");

        assertThat(policies.forService("other")).isEqualTo(replacement);
        assertThat(policies.forService("in-file").required()).contains(Subset.env("prod"));
        assertThat(policies.forService("in-file").laneHeader()).isEqualTo("x-lane");
        assertThat(policies.forService("in-file").hashKey()).isEqualTo("x-user");
    }

    @Test
    void findsStrategyByAliasOrOwnNameWhileAnotherStrategyNeedsRollcall() throws IOException {
        beans.registerSingleton("custom", new Custom("own-name"));
        beans.registerAlias("custom", "alias");
        beans.registerBeanDefinition("needsRollcall", new RootBeanDefinition(Custom.class, () -> {
            throw new BeanCurrentlyInCreationException("rollcall");
        }));

        ServicePolicies policies = createPolicies("services: {a: {strategy: own-name}, b: {strategy: alias}}");

        assertThat(policies.services().values())
                .extracting(ServicePolicy::strategy)
                .containsOnly(new Custom("own-name"));
    }

    @Test
    void selectsBeansInPropertiesAndRuleFile() throws IOException {
        beans.registerSingleton("tenantShard", TENANT_SHARD);
        beans.registerSingleton("oldest", OLDEST);
        beans.registerSingleton("bounded", Strategies.rendezvous(1.5));
        beans.registerSingleton("custom", new Custom("own-name"));
        beans.registerSingleton("random", new Custom("hidden"));
        environment
                .withProperty("rollcall.defaults.require.env", "prod")
                .withProperty("rollcall.defaults.strategy", "random")
                .withProperty("rollcall.services.users.require.named", "tenantShard")
                .withProperty("rollcall.services.users.strategy", "bounded");

        ServicePolicies policies =
                createPolicies("services: {orders: {prefer: [{named: oldest}, {named: {is: x}}], strategy: own-name}}");

        assertThat(policies.defaultPolicy().strategy()).isEqualTo(Strategies.random());
        assertThat(policies.forService("users").required()).containsExactly(Subset.env("prod"), TENANT_SHARD);
        assertThat(policies.forService("users").strategy()).isEqualTo(Strategies.rendezvous(1.5));
        assertThat(policies.forService("orders").preferred())
                .containsExactly(OLDEST, Subset.metadata("named").is("x"));
        assertThat(policies.forService("orders").strategy()).isEqualTo(new Custom("own-name"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            require.named    | require.any  | true | shard looked up by x-tenant, any instance
            require[0].named | require.any  | true | shard looked up by x-tenant, any instance
            require[0].named | require.zone | a    | env prod, shard looked up by x-tenant, zone a
            """)
    void combinesNamedSubsetWithAnotherKey(String namedKey, String otherKey, String value, String required)
            throws IOException {
        beans.registerSingleton("tenantShard", TENANT_SHARD);
        environment
                .withProperty("rollcall.defaults.require.env", "prod")
                .withProperty("rollcall.services.users." + namedKey, "tenantShard")
                .withProperty("rollcall.services.users." + otherKey, value);

        assertRequires(createPolicies(RULES).forService("users"), required);
    }

    @Test
    void createsNoBeanThatIsNotNamed() throws IOException {
        AtomicInteger createdBeans = new AtomicInteger();
        beans.registerSingleton("custom", new Custom("own-name"));
        beans.registerBeanDefinition(
                "unused",
                new RootBeanDefinition(Custom.class, () -> new Custom("no-" + createdBeans.incrementAndGet())));

        createPolicies("services: {orders: {strategy: custom}}");

        assertThat(createdBeans).hasValue(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            require: {named: tenantShrad}   | [oldest, tenantShard], or {is: …} for a metadata entry; did you mean tenantShard?
            require: {named: oldest}        | a ranking only in prefer
            routes: [{to: {named: oldest}}] | a ranking only in prefer
            prefer: {named: tenantShard}    | sameAs only in routes and require
            strategy: same-name             | one of [first, least-request
            strategy: prototype             | one of [first, least-request
            """)
    void rejectsUnknownOrMisplacedBean(String rule, String message) {
        beans.registerSingleton("tenantShard", TENANT_SHARD);
        beans.registerSingleton("oldest", OLDEST);
        beans.registerSingleton("first", new Custom("same-name"));
        beans.registerSingleton("second", new Custom("same-name"));
        RootBeanDefinition prototype = new RootBeanDefinition(Custom.class, () -> new Custom("prototype"));
        prototype.setScope(RootBeanDefinition.SCOPE_PROTOTYPE);
        beans.registerBeanDefinition("prototype", prototype);

        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> createPolicies("services: {users: {" + rule + "}}"))
                .withMessageContaining(message);
    }
}
