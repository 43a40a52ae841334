package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRefreshAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.mock.env.MockEnvironment;
import tools.jackson.databind.ObjectMapper;

/** Tests applications that still have settings below {@code spring.cloud.loadbalancer}. */
class OldLoadBalancerSettingsTest {
    private static final String PREFIX = "spring.cloud.loadbalancer.";
    private static final String ZONE_PREFERENCE = PREFIX + "configurations=zone-preference";

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallLoadBalancerZoneAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class))
            .withPropertyValues("rollcall.registry=static:users=127.0.0.1:9", "rollcall.instance.zone=a");

    @ParameterizedTest
    @CsvSource({
        "configurations, weighted, rollcall.instance.weight",
        "configurations, Request-Based-Sticky-Session, rollcall.defaults.hash-key",
        "configurations, api-version, rollcall.defaults.routes",
        "clients.user-service.configurations, subset, rollcall.services.user-service.instances-per-caller"
    })
    void rejectsConfigurationThatSelectsInstances(String key, String value, String replacement) {
        app.withPropertyValues(PREFIX + key + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageStartingWith(PREFIX + key + ": ")
                        .hasMessageContainingAll(replacement, "rollcall.loadbalancer.enabled=false"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rollcall.loadbalancer.enabled=false",
                "rollcall.loadbalancer.exclude=USERS",
                "spring.cloud.discovery.client.simple.instances.users[0].uri=http://127.0.0.1:9",
                "rollcall.migration.ignore=spring.cloud.loadbalancer.clients.users.configurations"
            })
    void acceptsUnsupportedConfigurationWith(String remedy) {
        app.withPropertyValues(PREFIX + "clients.users.configurations=weighted", remedy)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void adviceForSubsetNamesAllRequiredProperties() {
        String size = "rollcall.defaults.instances-per-caller.size";
        String caller = "rollcall.defaults.instances-per-caller.caller";

        app.withPropertyValues(PREFIX + "configurations=subset")
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll(size, caller));
        app.withPropertyValues(size + "=2", caller + "=orders-1")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void reportsSettingsWithoutEffect() {
        app.withPropertyValues(
                        PREFIX + "configurations=health-check",
                        PREFIX + "clients.users.configurations=default",
                        PREFIX + "retry.enabled=true")
                .run(context -> assertThat(ignoredSettings(context))
                        .containsExactly(PREFIX + "configurations=health-check", PREFIX + "retry.enabled"));
    }

    /** Compares the report with Spring Cloud's configuration metadata, so that a new key fails this test. */
    @ParameterizedTest
    @ValueSource(strings = {PREFIX, PREFIX + "clients.users."})
    void reportsEveryKeyThatIsNotAppliedOrHarmless(String prefix) throws IOException {
        String appliedKeys =
                "enabled|clients|configurations|zone|hint|(eager-load|stats|sticky-session|x-forwarded)\\..+";
        String keysOfCustomSuppliers = "call-get-with-request-on-delegates|hint-header-name|cache\\..+";
        MockEnvironment environment = new MockEnvironment();
        Set<String> keys = new TreeSet<>();
        for (Resource file : new PathMatchingResourcePatternResolver()
                .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
            new ObjectMapper()
                    .readTree(file.getContentAsByteArray()).path("properties").findValuesAsString("name").stream()
                            .filter(key -> key.startsWith(PREFIX))
                            .map(key -> key.substring(PREFIX.length()))
                            .filter(key -> !key.matches(appliedKeys) && !key.matches(keysOfCustomSuppliers))
                            .forEach(key -> keys.add(prefix + key));
        }
        keys.forEach(key -> environment.setProperty(key, "1"));

        assertThat(new IgnoredSettings(environment, new ZonePreference(environment), new DisabledRetries(environment))
                        .findIgnoredSettings())
                .hasSizeGreaterThan(25)
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''             | services.users.require.env=prod   | 1 | 1 | false
            ''             | services.users.retry.enabled=true | 3 | 1 | false
            ''             | services.users.hedging.after=1s   | 3 | 1 | false
            ''             | defaults.retry.enabled=true       | 3 | 3 | true
            ''             | defaults.retry.attempts=2         | 2 | 2 | true
            ''             | defaults.timeout=5s               | 1 | 1 | false
            clients.USERS. | services.users.require.env=prod   | 1 | 3 | false
            clients.users. | defaults.retry.attempts=2         | 1 | 2 | false
            clients.users. | services.users.retry.attempts=3   | 3 | 3 | true
            clients.users. | loadbalancer.exclude=users        | 3 | 3 | false
            """)
    void disablesRetriesUnlessPropertiesConfigureThem(
            String client, String setting, int usersAttempts, int otherAttempts, boolean isReported) {
        String key = PREFIX + client + "retry.enabled";
        app.withPropertyValues(key + "=false", "rollcall." + setting).run(context -> {
            assertThat(attempts(context, "users", "stock")).containsExactly(usersAttempts, otherAttempts);
            assertThat(ignoredSettings(context).contains(key)).isEqualTo(isReported);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | spring.cloud.loadbalancer.retry.enabled               | false | 1
            true  | spring.cloud.loadbalancer.clients.users.retry.enabled | false | 1
            false | spring.cloud.loadbalancer.retry.enabled               | true  | 3
            false | rollcall.defaults.retry.enabled                       | true  | 3
            false | rollcall.services.users.retry.attempts                | 3     | 3
            """)
    void refreshDisablesAndEnablesRetries(boolean wasEnabled, String key, String value, int expectedAttempts) {
        app.withConfiguration(AutoConfigurations.of(RollcallRefreshAutoConfiguration.class))
                .withPropertyValues(PREFIX + "retry.enabled=" + wasEnabled, "rollcall.services.users.timeout=5s")
                .run(context -> {
                    TestPropertyValues.of(key + "=" + value).applyTo(context.getEnvironment());
                    context.publishEvent(new EnvironmentChangeEvent(Set.of(key)));

                    assertThat(attempts(context, "users")).containsExactly(expectedAttempts);
                });
    }

    @Test
    void disablesRetriesUnlessRulesOrCodeConfigureThem(@TempDir Path folder) throws IOException {
        Path rules = Files.writeString(folder.resolve("rules.yaml"), """
                services: {users: {retry: {attempts: 3}}, mail: {timeout: 5s}}
                ---
                apiVersion: networking.istio.io/v1
                kind: VirtualService
                spec: {hosts: [cards], http: [{route: [{destination: {host: cards}}]}]}
                """);
        RollcallBuilderCustomizer code = builder -> builder.defaultPolicy(policy -> policy.require(Subset.env("prod")))
                .service("stock", policy -> policy.retry(retry -> retry.attempts(3)))
                .service("billing", ServicePolicy.builder().strategy("random").build());
        app.withBean(RollcallBuilderCustomizer.class, () -> code)
                .withPropertyValues(PREFIX + "retry.enabled=false", "rollcall.rules=" + rules.toUri())
                .run(context -> {
                    assertThat(attempts(context, "users", "stock")).containsOnly(3);
                    assertThat(attempts(context, "mail", "cards", "billing")).containsOnly(1);
                    assertThat(policy(context, "mail").required()).containsExactly(Subset.env("prod"));
                });
    }

    /** Each key must give the policy that the application would have without the key, except for one setting. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retry.enabled=false                          | stock.timeout=1s         | 1 | false
            retry.enabled=false                          | users.strategy=random    | 1 | false
            retry.enabled=false                          | users.retry.budget=0.5   | 3 | false
            clients.users.retry.enabled=false            | stock.timeout=1s         | 1 | false
            clients.stock.retry.enabled=false            | users.strategy=random    | 3 | false
            configurations=zone-preference               | users.strategy=random    | 3 | true
            configurations=zone-preference               | users.locality=auto      | 3 | false
            configurations=zone-preference               | users.prefer.zone=a      | 3 | false
            clients.users.configurations=zone-preference | stock.timeout=1s         | 3 | true
            clients.stock.configurations=zone-preference | users.strategy=random    | 3 | false
            """)
    void keepsDefaultsOfLaterCustomizer(String key, String serviceSetting, int attempts, boolean addsZone) {
        ApplicationContextRunner companyApp = app.withConfiguration(AutoConfigurations.of(CompanyStarter.class))
                .withPropertyValues("rollcall.services." + serviceSetting);
        companyApp.run(contextWithoutKey -> {
            ServicePolicy.Builder expectedPolicy =
                    policy(contextWithoutKey, "users").toBuilder().retry(retry -> retry.attempts(attempts));
            if (addsZone) {
                expectedPolicy.replacePreferred(List.of(Subset.zone("a"), Subset.version("2.x")));
            }

            companyApp
                    .withPropertyValues(PREFIX + key)
                    .run(context -> assertThat(policy(context, "users")).isEqualTo(expectedPolicy.build()));
        });
    }

    @AutoConfiguration(after = LoadBalancerAutoConfiguration.class)
    static class CompanyStarter {
        @Bean
        RollcallBuilderCustomizer companyDefaults() {
            return builder -> builder.defaultPolicy(policy -> policy.require(Subset.env("prod"))
                    .prefer(Subset.version("2.x"))
                    .timeout(Duration.ofSeconds(2))
                    .retry(retry -> retry.onStatus(503)));
        }
    }

    @Test
    void doesNotReportCacheThatCustomBalancersUse() {
        app.withPropertyValues(PREFIX + "cache.enabled=false")
                .run(context -> assertThat(ignoredSettings(context)).isEmpty());
    }

    @Test
    void addsZonePreferenceToAllPolicies() {
        app.withPropertyValues(ZONE_PREFERENCE, "rollcall.services.users.require.env=prod")
                .run(context -> {
                    assertThat(policy(context, "users").preferred()).containsExactly(Subset.zone("a"));
                    assertThat(policy(context, "users").required()).containsExactly(Subset.env("prod"));
                    assertThat(policy(context, "stock").preferred()).containsExactly(Subset.zone("a"));
                    assertThat(ignoredSettings(context)).isEmpty();
                });
    }

    @Test
    void settingOfAServiceOverridesZonePreference() {
        app.withPropertyValues(ZONE_PREFERENCE, PREFIX + "clients.users.configurations=default", PREFIX + "zone=b")
                .run(context -> {
                    assertThat(policy(context, "users").preferred()).isEmpty();
                    assertThat(policy(context, "stock").preferred()).containsExactly(Subset.zone("b"));
                });
    }

    @Test
    void zonePreferenceOfAServiceKeepsRulesFromCode() {
        RollcallBuilderCustomizer rules = builder -> builder.defaultPolicy(policy -> policy.require(Subset.env("prod")))
                .service("stock", policy -> policy.require(Subset.version("2.x")));
        app.withBean(RollcallBuilderCustomizer.class, () -> rules)
                .withPropertyValues(
                        PREFIX + "clients.users.configurations=zone-preference",
                        PREFIX + "clients.STOCK.configurations=zone-preference")
                .run(context -> {
                    assertThat(policy(context, "users").required()).containsExactly(Subset.env("prod"));
                    assertThat(policy(context, "users").preferred()).containsExactly(Subset.zone("a"));
                    assertThat(policy(context, "stock").preferred()).containsExactly(Subset.zone("a"));
                    assertThat(policy(context, "billing").preferred()).isEmpty();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.defaults.prefer.zone=b", "rollcall.defaults.locality=auto"})
    void policyOverridesZonePreference(String setting) {
        app.withPropertyValues(ZONE_PREFERENCE, setting).run(context -> {
            assertThat(policy(context, "users").preferred()).doesNotContain(Subset.zone("a"));
            assertThat(ignoredSettings(context)).containsExactly(ZONE_PREFERENCE);
        });
    }

    @ParameterizedTest
    @CsvSource({"rollcall.loadbalancer.enabled=true, a", "rollcall.loadbalancer.enabled=false, a", PREFIX + "zone=b, b"
    })
    void givesSpringCloudTheZone(String setting, String zone) {
        app.withPropertyValues(setting)
                .run(context -> assertThat(
                                context.getBean(LoadBalancerZoneConfig.class).getZone())
                        .isEqualTo(zone));
    }

    private static Stream<Integer> attempts(ApplicationContext context, String... services) {
        return Stream.of(services)
                .map(service -> policy(context, service).retry().attempts());
    }

    private static ServicePolicy policy(ApplicationContext context, String service) {
        return context.getBean(Rollcall.class).service(service).policy();
    }

    private static List<String> ignoredSettings(ApplicationContext context) {
        return context.getBean(IgnoredSettings.class).findIgnoredSettings();
    }
}
