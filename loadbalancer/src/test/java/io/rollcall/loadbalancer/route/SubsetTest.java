package io.rollcall.loadbalancer.route;

import static io.rollcall.loadbalancer.route.Subset.env;
import static io.rollcall.loadbalancer.route.Subset.metadata;
import static io.rollcall.loadbalancer.route.Subset.version;
import static io.rollcall.loadbalancer.route.Subset.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.model.ServiceInstance;
import org.junit.jupiter.api.Test;

class SubsetTest {
    private final ServiceInstance instance =
            Fleet.instance("a").version("1.4.0").env("prod").zone("eu-1a").build();

    @Test
    void choosesByMetadata() {
        assertThat(version("1.x").contains(instance)).isTrue();
        assertThat(env("prod").contains(instance)).isTrue();
        assertThat(zone("eu-1a").contains(instance)).isTrue();
        assertThat(metadata("env").in("prod", "staging").contains(instance)).isTrue();
        assertThat(metadata("env").present().contains(instance)).isTrue();
        assertThat(Subset.all().contains(instance)).isTrue();
    }

    @Test
    void reportsActualValuesOfExcludedInstances() {
        assertThat(version("2.x").contains(instance)).isFalse();
        assertThat(version("2.x").mismatch(instance)).isEqualTo("version 1.4.0");
        assertThat(metadata("team").present().contains(instance)).isFalse();
        assertThat(metadata("team").in("a").contains(instance)).isFalse();
        assertThat(metadata("team").is("a").mismatch(instance)).isEqualTo("no team");
    }

    @Test
    void reportsUnmetConditionOfIntersection() {
        Subset intersection = env("prod").and(version("2.x"));

        assertThat(intersection.contains(instance)).isFalse();
        assertThat(intersection.mismatch(instance)).isEqualTo("version 1.4.0");
        assertThat(env("staging").and(version("1.x")).mismatch(instance)).isEqualTo("env prod");
        assertThat(intersection).hasToString("env prod and version 2.x");
    }

    @Test
    void equalsSubsetWithSameConditions() {
        assertThat(env("prod").and(version("2.x")))
                .isEqualTo(metadata("env").is("prod").and(version("2.x")))
                .hasSameHashCodeAs(env("prod").and(version("2.x")))
                .isNotEqualTo(env("prod"));
        assertThat(metadata("tier").in("a", "b")).isEqualTo(metadata("tier").in("b", "a"));
    }

    @Test
    void differsFromSubsetWithSameDescription() {
        assertThat(version("2"))
                .hasToString(metadata("version").is("2").toString())
                .isNotEqualTo(metadata("version").is("2"));
    }

    @Test
    void rangeIgnoresSurroundingSpaceAndOtherConditionsShowIt() {
        ServiceInstance padded = ServiceInstance.named("users")
                .host("10.0.0.1")
                .port(80)
                .version("1.4.0 ")
                .env("prod ")
                .build();

        assertThat(version("1.x").contains(padded)).isTrue();
        assertThat(Subset.metadata("env").is("prod").mismatch(padded)).isEqualTo("env \"prod \"");
        assertThat(Subset.metadata("env").is("prod ")).hasToString("env \"prod \"");
    }
}
