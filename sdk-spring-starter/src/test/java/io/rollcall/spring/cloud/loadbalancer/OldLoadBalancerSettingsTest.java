package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.context.ApplicationContext;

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

    private static ServicePolicy policy(ApplicationContext context, String service) {
        return context.getBean(Rollcall.class).service(service).policy();
    }

    private static List<String> ignoredSettings(ApplicationContext context) {
        return context.getBean(IgnoredSettings.class).findIgnoredSettings();
    }
}
